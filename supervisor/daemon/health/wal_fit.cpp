#include "supervisor/daemon/health/wal_fit.hpp"

#include <array>
#include <cstdio>
#include <map>
#include <sstream>

#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/postgres/wal_end.hpp"

namespace fluxpg::runtime {

namespace {

// Where each earlier timeline has ended. A line is "2<tab>0/5000A28<tab>the reason".
std::map<std::uint64_t, std::uint64_t> ends_in(const std::string& history) {
  std::map<std::uint64_t, std::uint64_t> ends;
  std::istringstream lines(history);
  for (std::string line; std::getline(lines, line);) {
    std::uint64_t timeline = 0, high = 0, low = 0;
    char slash = 0;
    if (std::istringstream(line) >> timeline >> std::hex >> high >> slash >> low) ends[timeline] = high << 32 | low;
  }
  return ends;
}

}  // namespace

OwnWal read_own_wal(const std::string& data_dir) {
  const auto end = end_of_log(data_dir);
  if (!end) return {};
  std::array<char, 32> name{};
  std::snprintf(name.data(), name.size(), "/pg_wal/%08X.history", end->timeline);
  return {end->timeline, end->lsn, read_file(data_dir + name.data()).value_or("")};
}

bool has_forked(const OwnWal& own, std::uint64_t timeline, const std::string& history) {
  const auto theirs = ends_in(history);
  if (own.timeline == 0 || (timeline > 1 && theirs.empty())) return false;
  // Two nodes may have given one number to different timelines.
  for (const auto& [earlier, end] : ends_in(own.history)) {
    if (!theirs.contains(earlier) || theirs.at(earlier) != end) return true;
  }
  return own.timeline != timeline && (!theirs.contains(own.timeline) || theirs.at(own.timeline) < own.end);
}

std::string segment_named_in(std::string_view message) {
  constexpr std::string_view kBefore = "WAL segment ";
  constexpr std::size_t kLength = 24;
  const std::size_t at = message.find(kBefore);
  const std::string_view name = at == std::string_view::npos ? "" : message.substr(at + kBefore.size(), kLength);
  return name.size() == kLength && name.find_first_not_of("0123456789ABCDEF") == std::string_view::npos ? std::string(name) : "";
}

}  // namespace fluxpg::runtime
