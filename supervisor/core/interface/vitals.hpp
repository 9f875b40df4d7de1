// What a node has measured of its own PostgreSQL and disk.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/ids.hpp"

namespace fluxpg::supervisor {

struct Vitals {
  bool answers = false;  // a new session gets an answer, even if that is "too many clients"
  bool commits = false;  // it is the primary, and a new session can commit
  bool streams = false;  // it is a standby, and its WAL receiver works
  std::uint64_t received_lsn = 0;
  std::uint64_t replayed_lsn = 0;
  std::optional<std::uint64_t> lag_bytes;  // of a standby's replay
  // For how long the primary has had WAL that this standby has not replayed.
  std::optional<double> lag_seconds;
  std::uint64_t free_bytes = 0;  // on PostgreSQL's volume
  bool primary = false;          // the one with the newest timeline, whether it works or not
  bool disk_full = false;
  std::map<std::string, bool> ports = {};  // for applications; true: it leads to the right server
};

// This primary cannot commit, and another node might. A zero `node` ends the doubt, and so do 5 s
// without a repetition.
struct PrimarySick {
  NodeId node;
  std::string why;
};

}  // namespace fluxpg::supervisor
