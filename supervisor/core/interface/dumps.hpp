// The nightly dumps on a node, and the actions that make and delete them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace fluxpg::supervisor::health {

// The unix time of a dump's last snapshot. It names the dump on all nodes.
using DumpTime = std::int64_t;
constexpr DumpTime kUnfinishedDump = 0;  // the one that is being made or copied
// The bytes of whole dumps.
using Dumps = std::map<DumpTime, std::uint64_t>;

// What this node has found out about its file of a dump.
struct DumpNote {
  DumpTime verified_at = 0;  // when it last read the checksums
  bool is_damaged = false;
  std::string flaw = {};  // of all its copies, as a sentence: it may lack rows, or does not load
};
// From worst to best.
enum class DumpGrade : std::uint8_t {
  kDamaged,
  kFlawed,
  kUnverified,
  kGood
};

// One node's files.
struct DumpFiles {
  Dumps whole;
  std::uint64_t unfinished = 0;
  std::map<DumpTime, DumpNote> notes = {};  // none for a file that has changed since

  std::uint64_t bytes() const;
  DumpGrade grade(DumpTime time) const;
  Dumps of_grade(DumpGrade wanted) const;
};

inline DumpTime dump_time(WallPoint wall) {
  return unix_ms(wall) / 1000;
}

// What a node tells the others.
struct DumpReport {
  Dumps dumps;  // verified ones, and only while its PostgreSQL runs, through which they are copied
  std::set<DumpTime> flawed;  // among them
  bool is_standby = false;    // and its dumps are on
  bool is_ready = false;      // to make one
  bool makes = false;
  std::string trouble;  // follows the node's name
  std::string loss;     // the same, about a way back that it has given up
  bool operator==(const DumpReport&) const = default;
};

}  // namespace fluxpg::supervisor::health

namespace fluxpg::supervisor {

struct DumpSettings {
  std::optional<bool> are_wanted = false;  // by a variable; nullopt: the backups decide
  Duration every = std::chrono::hours(24);
};

// The daemon deletes dumps only by this action: DumpKeeper sends kExpired, and DiskKeeper the
// others. Two programs delete some, too. The one that writes a dump does so within LimitDumps.
// pg_rewind deletes all of this node's, which it then copies from another node again.
struct DeleteDumps {
  enum class Why : std::uint8_t {
    kExpired,      // newer dumps or the backups have taken their place
    kInTheWay,     // the disk needs their room. The last good one stays
    kLastWayBack,  // writes would otherwise be refused
  } why = Why::kExpired;
  std::vector<health::DumpTime> dumps = {};
};

// The limits for any dump that is written, also at an operator's command. The program that writes
// it deletes the named dumps, in their order, as far as it needs their room.
struct LimitDumps {
  bool is_on = false;
  std::uint64_t spare = 0;  // for all dumps together
  std::uint64_t room = 0;   // beyond this, the expendable ones make way for the new one
  std::vector<health::DumpTime> expendable = {};
  std::vector<health::DumpTime> replaceable = {};  // these make way, too, but only beyond `spare`
  bool operator==(const LimitDumps&) const = default;
};

// Only one runs at a time, within the last LimitDumps. The answer is DumpTaskEnded.
struct RunDumpTask {
  enum class Kind : std::uint8_t {
    kMake,
    kCopy,
    kVerify
  } kind = Kind::kMake;
  health::DumpTime dump = health::kUnfinishedDump;
};
struct DumpTaskEnded {
  std::optional<std::string> error;
};

}  // namespace fluxpg::supervisor
