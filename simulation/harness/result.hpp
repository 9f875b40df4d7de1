// The results of scenario runs, as text and as JSON.
#pragma once

#include <string>
#include <vector>

#include "simulation/harness/fault_player.hpp"

namespace fluxpg::harness {

struct ReadShare {
  std::size_t reads = 0;
  std::size_t local = 0;  // of them, answered by the node's own standby
  void operator+=(const ReadShare& more) { reads += more.reads, local += more.local; }
};

// Reads of rows that were just acknowledged at another node.
struct CrossReads {
  ReadShare answered;
  ReadShare in_transactions;  // a part of `answered`
  // Single reads at the nodes of standbys between the faults, also those that failed.
  ReadShare calm;
  std::size_t old = 0;  // violations
  void operator+=(const CrossReads& more) {
    answered += more.answered;
    in_transactions += more.in_transactions;
    calm += more.calm;
    old += more.old;
  }
};

struct Result {
  std::string file;
  std::string scenario;
  std::vector<std::string> violations;
  std::size_t acknowledged = 0;
  std::optional<std::size_t> lost;  // nullopt: the rows could not be checked
  Duration write_outage{};
  Duration application_outage{};      // the same for clients on port 5433
  std::size_t seconds = 0;            // how long the run took
  std::size_t seconds_with_rows = 0;  // the seconds in which a row was acknowledged
  // The longest time in which not all etcd voters worked; nullopt: one did not work at the end.
  std::optional<Duration> voters_back = Duration{};
  Duration answered{};         // when the last expectation with `after` was decided
  std::size_t reads = 0;       // answers at the ports 5432, 5433 and 6432
  std::size_t old_values = 0;  // those of them that lacked an acknowledged row
  Duration stale_reads{};      // the longest time from the first to the last of them at one port
  std::size_t clusters = 0;    // etcd clusters with a leader at the end
  std::size_t voters = 0;      // in etcd's member list at the end
  std::vector<FaultRecord> faults;
  std::vector<FailoverParts> failovers;
  std::optional<CrossReads> cross_reads;  // with LOCAL_READS=on
  bool passed() const { return violations.empty(); }
};

std::string in_seconds(Duration time);      // such as "20.9 s"
std::string to_json(const Result& result);  // one line
std::string to_text(const FailoverParts& parts);
std::string to_text(const CrossReads& reads);
// A violation, unless at least half of the reads between the faults were local.
std::optional<std::string> too_few_local(const CrossReads& reads);
std::string to_text(const Result& result);
// One row per scenario, in Markdown, and a sentence about all of them.
std::string to_table(const std::vector<Result>& results);
std::string to_json(const std::vector<Result>& results);  // the same, in one line

}  // namespace fluxpg::harness
