// One look into PostgreSQL's shared memory. It writes nothing, not even WAL.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "base/time.hpp"

namespace fluxpg::supervisor::health {

struct Sample {
  std::uint64_t timeline = 0;  // 0: a standby
  std::uint64_t flushed = 0;
  std::uint64_t replayed = 0;
  bool streams = false;
  bool replay_is_held = false;  // by a pause, a delay or a query
  bool replay_awaits_wal = false;
  bool read_only = false;
  bool out_of_ids = false;  // PostgreSQL refuses writes to prevent a wraparound
  bool crowded = false;     // only reserved sessions are free
  std::size_t sessions = 0;
  std::size_t computing = 0;      // sessions and their workers that run, or wait for a processor
  bool waits_for_wal = false;     // a process waits to write WAL
  std::string unconfirmed;        // one of the transactions that wait for standbys
  std::size_t needed = 0;         // so many standbys must confirm a commit
  Duration sender_timeout{};      // 0: none
  Duration replies_every{};       // of an idle standby; 0: never
  std::uint64_t clone_bytes = 0;  // size of a running base backup
  std::size_t late_standbys = 0;  // those that confirm WAL only after 5 s
  std::uint64_t max_connections = 0;
  std::uint64_t max_replication_slots = 0;
  std::uint64_t max_wal_senders = 0;
  std::uint64_t changes = 0;  // see RouteReport
  bool lacks_module = false;
  std::string settings_read;  // when they were read
  // When a page last had a wrong one; "0": never; empty: the pages have none.
  std::string checksum_failed;
  // The time of the last reply, on the standby's clock, by the process id of each WAL sender that
  // can confirm commits.
  std::map<int, std::string> replies;
};

}  // namespace fluxpg::supervisor::health
