// Compares the WAL on this node's disk with the primary's history.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace fluxpg::runtime {

struct OwnWal {
  std::uint64_t timeline = 0;  // 0: not known
  std::uint64_t end = 0;
  std::string history = {};  // the file of that timeline
};
// May hang with the disk.
OwnWal read_own_wal(const std::string& data_dir);

// True if `own` has records that are not part of the history of `timeline`.
bool has_forked(const OwnWal& own, std::uint64_t timeline, const std::string& history);
// The name of the WAL file in one of PostgreSQL's messages; empty: it has none.
std::string segment_named_in(std::string_view message);

}  // namespace fluxpg::runtime
