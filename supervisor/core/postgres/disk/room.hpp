// Decides when a disk counts as full, how much of it is held in reserve, and what gives way before
// writes do. No I/O.
#pragma once

#include <cstdint>
#include <optional>

#include "base/time.hpp"
#include "supervisor/core/interface/disk.hpp"

namespace fluxpg::supervisor::health {

// With less room than this, writes are refused. It takes up running transactions, and the WAL of a
// DROP.
std::uint64_t full_mark(std::uint64_t size);
std::uint64_t whole_reserve(std::uint64_t size);
// How large PostgreSQL's reserve should be now. Half of it is kept for a crash recovery, so that a
// client cannot use it up.
std::uint64_t wanted_reserve(const Space& space, bool postgres_is_up);
std::uint64_t wanted_etcd_reserve(const Space& space, bool etcd_runs);
// How much must be freed before writes return; 0: the disk is not full.
std::uint64_t lacking(const Space& space, bool was_full);
// Freeing less than this makes no difference to writes.
std::uint64_t least_gain(std::uint64_t size);
// True early enough for a person to act.
bool is_low(const Space& space);
bool is_roomy(const Space& space);
// True early enough that neither a clone nor the application runs out of room because of an old
// copy.
bool needs_room_of_old_copy(const Space& space);
// What the disk can spare for dumps, which now take `held`. With that much it is still roomy and
// not low, and `wal` is within its budget.
std::uint64_t spare_for_dumps(const Space& space, std::uint64_t held, std::uint64_t wal);
// True if a standby can go on receiving, even though its disk is full.
bool has_margin(const Space& space);
// The nearer the mark, the sooner the next look.
Duration look_again_after(const Space& space);

// VACUUM writes each page that it changes to the WAL, and can outrun the checkpoints that recycle
// the WAL. A manual VACUUM keeps the pace with which it began, so it is slowed well before writes
// are refused. Empty if the user's settings apply.
std::optional<VacuumPauses> vacuum_pauses(const Space& space, bool refuses_writes, bool was_slowed);

// What takes room, and is no data. In bytes.
struct Holdings {
  std::uint64_t wal = 0;
  std::uint64_t users_wal = 0;  // the part of it that the slots of applications hold
  std::uint64_t temporary = 0;  // files of queries
  std::uint64_t dumps = 0;      // without the last good one

  // What is given up before a write is refused, apart from the dumps.
  std::uint64_t yields() const;
};

struct Budget {
  std::uint64_t wal = 0;            // at most so much may be held
  bool wal_is_over_budget = false;  // there is more than that
  std::uint64_t shortfall = 0;  // not 0: writes are about to be refused, unless so much is freed
  std::uint64_t wal_limit = 0;  // for PostgreSQL's settings, so it changes seldom; 0: none
  std::uint64_t lacks = 0;      // see lacking()
};
// WAL gets half of the room that would be left without it.
Budget budget_of(const Space& space, const Holdings& held, const Budget& before);

// Notices writes that go on although they are refused: a transaction that began before, or a client
// that asks for READ WRITE.
class Overdraft {
 public:
  // True if the writers should be ended now.
  bool take(const Space& space, bool refuses);

 private:
  std::uint64_t floor_ = 0;
  std::uint64_t last_free_ = 0;
};

}  // namespace fluxpg::supervisor::health
