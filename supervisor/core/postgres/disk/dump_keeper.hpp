// Decides when this node makes a nightly dump, copies one from another node, verifies one, or
// deletes one. No I/O.
//
// The nodes only tell each other what they have and do. If they do not hear each other, the worst
// result is a second dump.
#pragma once

#include <optional>
#include <string>

#include "base/condition_timer.hpp"
#include "base/ids.hpp"
#include "supervisor/core/postgres/disk/dump_retention.hpp"

namespace fluxpg::supervisor::health {

// What the backups' report says about the repository. Without a report, it has nothing.
struct BackupsSeen {
  // The end of the newest intact backup of this database, which this cluster has written. 0: none.
  DumpTime newest = 0;
  Duration interval{};
  bool are_sound = false;  // the repository can be read, takes the WAL, and shows no problem
};

// True if the backups are known to be a way back, so that none is needed in dumps.
bool replace_dumps(const BackupsSeen& backups, DumpTime now);

struct DumpFacts {
  enum class Server : std::uint8_t {
    kDown,
    kLoneStandby,
    kStandby,
    kPrimary
  } server = Server::kDown;
  std::optional<bool> is_wanted = {};  // by a variable; nullopt: the backups decide
  BackupsSeen backups = {};
  bool is_upgraded = false;  // right now
  Space space;
  std::uint64_t wal = 0;  // bytes
  DumpFiles files;        // as it is after the last task
  std::map<NodeId, DumpReport> others;
};

struct DumpPlan : LimitDumps {
  std::optional<RunDumpTask> task;  // the answer is DumpKeeper::ended()
  std::vector<DumpTime> expired;
  DumpTime newest = 0;  // of all nodes, and verified; 0: there is none
  DumpReport report;
};

class DumpKeeper {
 public:
  DumpKeeper(NodeId self, Duration every) : self_(self), every_(every) {}
  DumpPlan look(const Now& now, const DumpFacts& facts);
  void ended(const Now& now, const std::string& error);

 private:
  // Each has its own rest. Otherwise one could put the other off for ever.
  using Task = std::pair<RunDumpTask::Kind, DumpTime>;
  struct Setback {
    std::string error;
    Duration rest{};
    TimePoint until{};
  };
  bool rests(const Now& now, Task task) const;
  bool needs_copy(const DumpFacts& facts, DumpTime time) const;
  bool has_turn(const DumpFacts& facts) const;
  std::optional<RunDumpTask> to_verify(const Now& now, const DumpFiles& files) const;
  std::optional<RunDumpTask> to_copy(const Now& now, const DumpFacts& facts, const Dumps& all,
                                     const DumpPlan& plan) const;
  std::string trouble(const Now& now, const DumpFacts& facts, const Dumps& all,
                      const DumpPlan& plan) const;

  NodeId self_;
  Duration every_;
  ConditionTimer works_, due_;
  std::optional<RunDumpTask> running_;
  std::map<Task, Setback> setbacks_;
};

}  // namespace fluxpg::supervisor::health
