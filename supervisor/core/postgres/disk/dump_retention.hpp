// Ranks the nightly dumps of a node by their worth. The rules that delete some are listed at
// DeleteDumps, in interface/dumps.hpp.
#pragma once

#include <cstdint>
#include <vector>

#include "supervisor/core/interface/dumps.hpp"
#include "supervisor/core/postgres/disk/room.hpp"

namespace fluxpg::supervisor::health {

// Periods of a day begin at 03:00 UTC.
std::int64_t dump_period(DumpTime time, Duration length);
// A clock was wrong, or is. Such a dump must neither hold back nor displace later ones.
bool is_dated_ahead(DumpTime time, DumpTime now);
// Those that are dated ahead count as the oldest.
std::vector<DumpTime> oldest_first(const Dumps& dumps, DumpTime now);
// The first dump of each of the last seven days that have one, and the three newest. So while dumps
// are on, only newer ones make one expire, and no clock.
Dumps worth_keeping(const Dumps& dumps, DumpTime now);
// The last way back: the newest dump of the best grade, and later ones that may yet prove good.
// These go only for a newer dump, or when the WayBackKeeper gives them up.
Dumps last_dumps(const DumpFiles& files, DumpTime now);
// All others, in the order in which they may be deleted.
std::vector<DumpTime> expendable_dumps(const DumpFiles& files, DumpTime now);
// Those that must be deleted now, because the disk needs their room.
std::vector<DumpTime> dumps_in_the_way(const DumpFiles& files, const Space& space, DumpTime now);

}  // namespace fluxpg::supervisor::health
