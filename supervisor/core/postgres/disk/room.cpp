#include "supervisor/core/postgres/disk/room.hpp"

#include <fluxpg/contract.h>

#include <algorithm>
#include <bit>

namespace fluxpg::supervisor::health {

namespace {

constexpr std::uint64_t kExhausted = 20 * kMb;  // the next WAL segment hardly fits
constexpr std::uint64_t kLeastWal = 64 * kMb;   // PostgreSQL needs about that to work
constexpr std::uint64_t kFastestWriterPerMs = kMb / 2;

// What would be free without any reserve.
std::uint64_t unused(const Space& space) {
  return space.free + space.reserve;
}
std::uint64_t kept_unused(const Space& space) {
  return full_mark(space.size) + whole_reserve(space.size);
}
std::uint64_t roomy_mark(const Space& space) {
  return kept_unused(space) + 2 * full_mark(space.size);
}

}  // namespace

std::uint64_t full_mark(std::uint64_t size) {
  return std::min(size / FLUXPG_FULL_AT_MOST_SHARE,
                  std::clamp(size / FLUXPG_FULL_AT_SHARE, FLUXPG_FULL_AT_LEAST_MB * kMb,
                             FLUXPG_FULL_AT_MOST_MB * kMb));
}
std::uint64_t whole_reserve(std::uint64_t size) {
  return std::min({size / 8, size / 16 + 32 * kMb, 256 * kMb}) / kMb * kMb;
}

std::uint64_t wanted_reserve(const Space& space, bool postgres_is_up) {
  const std::uint64_t whole = whole_reserve(space.size);
  if (!postgres_is_up)
    return space.free < kExhausted ? 0 : space.reserve;
  if (unused(space) >= kept_unused(space))
    return whole;
  if (space.free < kExhausted)
    return std::min(space.reserve, whole / 2);
  return unused(space) >= whole / 2 + kExhausted + kMb ? std::max(space.reserve, whole / 2)
                                                       : space.reserve;
}

std::uint64_t wanted_etcd_reserve(const Space& space, bool etcd_runs) {
  constexpr std::uint64_t kLogFile = 64 * kMb;  // etcd allocates each at once
  const std::uint64_t whole = std::min(space.size / 32, kLogFile + 16 * kMb) / kMb * kMb;
  if (!etcd_runs)
    return space.free < kLogFile ? 0 : space.reserve;
  return unused(space) >= whole + kept_unused(space) ? whole : space.reserve;
}

std::uint64_t least_gain(std::uint64_t size) {
  return full_mark(size) / 4;
}

std::uint64_t lacking(const Space& space, bool was_full) {
  const std::uint64_t enough = kept_unused(space) + least_gain(space.size);
  return unused(space) < (was_full ? enough : kept_unused(space)) ? enough - unused(space) : 0;
}

bool is_low(const Space& space) {
  return space.free < space.size / 10;
}
bool is_roomy(const Space& space) {
  return unused(space) > roomy_mark(space);
}

bool needs_room_of_old_copy(const Space& space) {
  return space.free < space.size / 10 + std::min(space.size / 5, 5 * 1024 * kMb);
}

std::uint64_t spare_for_dumps(const Space& space, std::uint64_t held, std::uint64_t wal) {
  const std::uint64_t low_mark = whole_reserve(space.size) + space.size / 10;
  const std::uint64_t mark_of_wal = kept_unused(space) + wal;  // see budget_of()
  const std::uint64_t mark = std::max({roomy_mark(space), low_mark, mark_of_wal});
  const std::uint64_t without = unused(space) + held;
  return std::max(without - std::min(without, mark), least_gain(space.size));
}

bool has_margin(const Space& space) {
  return space.free >= std::max(2 * kExhausted, full_mark(space.size) / 3);
}

std::optional<VacuumPauses> vacuum_pauses(const Space& space, bool refuses_writes,
                                          bool was_slowed) {
  using std::chrono::microseconds;
  constexpr std::uint64_t kBytesPerPause =
      kVacuumCostLimit / kVacuumCostOfChangedPage * std::uint64_t{8192};
  constexpr microseconds kTimeForMark = seconds(8);          // to write as much as the full mark
  constexpr microseconds kLongestPause = milliseconds(100);  // PostgreSQL allows no more
  constexpr microseconds kUsualPauseOfAutovacuum = milliseconds(2);

  const std::uint64_t mark = full_mark(space.size);
  if (mark == 0)
    return std::nullopt;
  // Each change reloads PostgreSQL's settings, so the way back needs more room.
  const std::uint64_t enough = roomy_mark(space) + (was_slowed ? least_gain(space.size) : 0);
  if (unused(space) > enough && !refuses_writes)
    return std::nullopt;
  const microseconds needed(kBytesPerPause * static_cast<std::uint64_t>(kTimeForMark.count()) /
                            mark);
  const microseconds pause = std::min(needed, kLongestPause);
  return VacuumPauses{.manual = pause, .automatic = std::max(pause, kUsualPauseOfAutovacuum)};
}

std::uint64_t Holdings::yields() const {
  return temporary + wal - std::min(wal, std::max(kLeastWal, users_wal));
}

Budget budget_of(const Space& space, const Holdings& held, const Budget& before) {
  Budget out;
  out.lacks = lacking(space, before.lacks != 0);
  if (space.size == 0)
    return out;
  const std::uint64_t without = unused(space) + held.wal + held.temporary + held.dumps;
  out.wal = std::max(kLeastWal, (without - std::min(without, kept_unused(space))) / 2);
  out.wal_is_over_budget = held.wal > out.wal;
  const std::uint64_t safe = kept_unused(space) + full_mark(space.size) / 2;
  out.shortfall = safe - std::min(safe, unused(space));
  out.wal_limit = out.wal < 4 * before.wal_limit ? before.wal_limit : 0;
  if (out.wal_is_over_budget && (out.wal_limit == 0 || out.wal < out.wal_limit))
    out.wal_limit = std::bit_floor(out.wal);
  // What is about to be given up counts as room, but only while the disk outlasts the wait for it.
  if (before.lacks == 0 && has_margin(space) &&
      lacking({space.size, space.free + held.yields(), space.reserve}, false) == 0)
    out.lacks = 0;
  return out;
}

Duration look_again_after(const Space& space) {
  if (space.size == 0)
    return seconds(2);
  const std::uint64_t distance =
      unused(space) - std::min(unused(space), kept_unused(space) + full_mark(space.size) / 2);
  return milliseconds(std::clamp<std::uint64_t>(distance / kFastestWriterPerMs, 100, 2000));
}

bool Overdraft::take(const Space& space, bool refuses) {
  if (!refuses) {
    *this = {};
    return false;
  }
  floor_ = std::max(floor_, space.free - std::min(full_mark(space.size), space.free) / 4);
  const bool shrinks = space.free + kMb <= last_free_;
  if (shrinks || space.free > last_free_)
    last_free_ = space.free;
  return shrinks && space.free < floor_;
}

}  // namespace fluxpg::supervisor::health
