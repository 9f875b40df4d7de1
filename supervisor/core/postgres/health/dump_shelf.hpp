// Decides which nightly dumps stay on a node. No I/O.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "supervisor/core/postgres/health/room.hpp"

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
struct DumpShelf {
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
// Periods of a day begin at 03:00 UTC.
std::int64_t dump_period(DumpTime time, Duration length);
// A clock was wrong, or is. Such a dump must neither hold back nor displace later ones.
bool is_dated_ahead(DumpTime time, DumpTime now);
// Those that are dated ahead count as the oldest.
std::vector<DumpTime> oldest_first(const Dumps& dumps, DumpTime now);
// The first dump of each of the last seven days that have one, and the three newest. So only newer
// dumps make one expire, and no clock.
Dumps worth_keeping(const Dumps& dumps, DumpTime now);
// The last way back: the newest dump of the best grade, and later ones that may yet prove good.
// These go only for a newer dump, or when the WayBackKeeper gives them up.
Dumps last_dumps(const DumpShelf& shelf, DumpTime now);
// All others, in the order in which they may be deleted.
std::vector<DumpTime> expendable_dumps(const DumpShelf& shelf, DumpTime now);
// Those that must be deleted now, because the disk needs their room.
std::vector<DumpTime> dumps_in_the_way(const DumpShelf& shelf, const Space& space, DumpTime now);

}  // namespace fluxpg::supervisor::health
