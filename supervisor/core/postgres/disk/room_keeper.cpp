#include "supervisor/core/postgres/disk/room_keeper.hpp"

#include <algorithm>
#include <utility>

#include "supervisor/core/postgres/disk/room.hpp"

namespace fluxpg::supervisor {

namespace {

using health::kMb;

constexpr std::uint64_t kWorthEnding = 8 * kMb;
constexpr Duration kQueryDeletesFiles = milliseconds(150);
// An earlier signal could hit the client's next statement.
constexpr Duration kQueryIsToldAgain = seconds(2);
constexpr Duration kQueryEndsWithin = seconds(5);     // or it never does
constexpr std::uint64_t kWorthDiscarding = 32 * kMb;  // two segments
constexpr Duration kSpaceReturnsWithin = seconds(5);
constexpr Duration kArchiveStandsAfter = seconds(30);
constexpr Duration kCheckpointAgain = seconds(10);
// After each checkpoint, commits write whole pages to the WAL again.
constexpr std::size_t kMostGrants = 2;
constexpr Duration kGrantsCountFor = minutes(2);

// Without quorum commit, the cluster still needs one standby for a failover.
std::size_t standbys_to_keep(const RoomFacts& seen) {
  return std::max<std::size_t>(seen.needed, 1);
}

// A volume that could not be measured has no budget.
bool is_over_budget(const RoomFacts& seen) {
  return seen.wal_budget != 0 && seen.wal > seen.wal_budget;
}

// The holders whose WAL could go, the largest first, and how much the others hold in any case.
struct Holdings {
  std::vector<WalHolder> could_go;
  std::uint64_t stays = 0;
};

Holdings sort_holders(const RoomFacts& seen, bool is_standby, bool last_resort) {
  std::vector<WalHolder> holders = seen.holders;
  std::ranges::stable_sort(holders, {}, &WalHolder::held);
  Holdings out;
  std::size_t kept = 0;
  // While too few standbys confirm, commits wait for an absent one. Its WAL would buy room for no
  // write. On a standby no commit waits, and all slots look absent, because they are copies.
  auto awaited = static_cast<std::ptrdiff_t>(seen.needed) -
                 std::ranges::count_if(holders, [](const WalHolder& each) {
                   return each.kind == WalHolder::Kind::kStandby;
                 });
  for (WalHolder& holder : holders) {
    bool stays = holder.kind == WalHolder::Kind::kApplication ||
                 (holder.kind != WalHolder::Kind::kAbsentStandby && !last_resort);
    if (holder.kind == WalHolder::Kind::kStandby && (holder.confirms || seen.needed == 0) &&
        kept++ < standbys_to_keep(seen))
      stays = true;
    if (holder.kind == WalHolder::Kind::kAbsentStandby && !is_standby && awaited-- > 0)
      stays = true;
    if (holder.kind == WalHolder::Kind::kArchive && !holder.fails &&
        holder.stands_for < kArchiveStandsAfter)
      stays = true;
    if (stays) {
      out.stays = holder.held;
    } else {
      out.could_go.insert(out.could_go.begin(), std::move(holder));
    }
  }
  return out;
}

}  // namespace

void RoomKeeper::take(const Now& now, const RoomFacts& seen, Effects& out) {
  const std::uint64_t of_queries = end_queries(now, seen, out) + deleted_lately(now, seen);
  if (seen.began < measured_from_)
    return;
  const bool is_short = seen.shortfall > of_queries;
  // A query may delete its files in the middle of one measurement.
  const bool last_resort = std::exchange(was_short_, is_short) && is_short;
  std::optional<FreeWal> step = discard(seen, last_resort, out);
  if (!step && (checkpoint_frees_wal(now, seen) || grants_checkpoint(now, seen)))
    step = FreeWal{};
  if (!step)
    return;
  measured_from_ = kNever;
  out.push(std::move(*step));
}

// A file system takes a file's name away first, and frees its blocks later. On a busy host, several
// measurements fall in between.
std::uint64_t RoomKeeper::deleted_lately(const Now& now, const RoomFacts& seen) {
  std::uint64_t present = 0;
  for (const auto& [process, bytes] : seen.temporary)
    present += bytes;
  const bool has_returned =
      seen.shortfall == 0 || now.boot - temporary_peak_.at >= kSpaceReturnsWithin;
  if (has_returned || present >= temporary_peak_.bytes)
    temporary_peak_ = {present, now.boot};
  return temporary_peak_.bytes - present;
}

// One at a time, the largest first.
std::uint64_t RoomKeeper::end_queries(const Now& now, const RoomFacts& seen, Effects& out) {
  std::erase_if(ended_, [&seen](const auto& each) { return !seen.temporary.contains(each.first); });
  std::uint64_t to_be_freed = 0;
  std::pair<std::uint64_t, int> largest;
  bool waits = false;
  for (const auto& [process, bytes] : seen.temporary) {
    const auto ended = ended_.find(process);
    const bool is_new = ended == ended_.end();
    if (is_new ? bytes >= kWorthEnding : now.boot - ended->second.first < kQueryEndsWithin)
      to_be_freed += bytes;
    waits = waits || (!is_new && now.boot - ended->second.last < kQueryDeletesFiles);
    if (is_new || now.boot - ended->second.last >= kQueryIsToldAgain)
      largest = std::max(largest, {bytes, process});
  }
  if (seen.shortfall == 0 || waits || largest.first < kWorthEnding)
    return to_be_freed;
  ended_.try_emplace(largest.second, EndedQuery{now.boot, now.boot}).first->second.last = now.boot;
  out.warn("The query of process " + std::to_string(largest.second) + " is ended, because its " +
           std::to_string(largest.first / kMb) + " MB of temporary files are filling the disk.");
  out.push(EndQuery{largest.second});
  return to_be_freed;
}

std::optional<FreeWal> RoomKeeper::discard(const RoomFacts& seen, bool last_resort, Effects& out) {
  needs_sound_copy_ = false;
  const health::Report* own = view_->report_of(view_->self());
  const bool is_standby = own != nullptr && own->streams;
  const Holdings holdings = sort_holders(seen, is_standby, last_resort);
  if (!is_over_budget(seen) || holdings.could_go.empty())
    return std::nullopt;
  const WalHolder& holder = holdings.could_go.front();
  if (holder.held <= seen.wal_budget / 2)
    return std::nullopt;
  if (holder.held < holdings.stays + kWorthDiscarding)
    return std::nullopt;
  // This WAL is a way back, too.
  const bool keeps_writes_going = seen.wal >= holdings.stays + seen.lacks || seen.lacks == 0;
  if (holder.kind == WalHolder::Kind::kArchive && !keeps_writes_going)
    return std::nullopt;
  needs_sound_copy_ = !last_resort;
  if (!last_resort && !sound_->is_elsewhere())
    return std::nullopt;
  const std::string why = last_resort
                              ? "writes would otherwise be refused."
                              : "the disk needs the space, and another node has an intact copy.";
  if (holder.kind == WalHolder::Kind::kArchive) {
    out.warn("The WAL that waits for the backup repository is discarded, because " + why);
    return FreeWal{FreeWal::Discard::kUnarchived};
  }
  out.warn("The WAL that the slot " + holder.slot + " held was discarded, because " + why);
  // Only a standby must save its checkpoints. On the primary, the next holder may never have to go.
  const bool is_also_held = is_standby && holdings.could_go.size() > 1 &&
                            holder.held < holdings.could_go[1].held + kWorthDiscarding;
  return FreeWal{.discard = FreeWal::Discard::kSlot,
                 .slot = holder.slot,
                 .ends_stream = holder.kind == WalHolder::Kind::kStandby,
                 .makes_checkpoint = !is_also_held};
}

// Files that PostgreSQL has prepared for later stay, so a checkpoint may free nothing.
bool RoomKeeper::checkpoint_frees_wal(const Now& now, const RoomFacts& seen) {
  std::uint64_t held = 0;
  for (const WalHolder& holder : seen.holders)
    held = std::max(held, holder.held);
  const std::uint64_t unheld = seen.wal - std::min(seen.wal, held);
  if (!is_over_budget(seen) || unheld <= std::max(seen.wal_budget / 2, 2 * kWorthDiscarding)) {
    wal_at_checkpoint_ = 0;
    return false;
  }
  if (unheld <= wal_at_checkpoint_ && now.boot < checkpoint_again_at_)
    return false;
  wal_at_checkpoint_ = unheld;
  checkpoint_again_at_ = now.boot + kCheckpointAgain;
  return true;
}

// A standby deletes WAL only at a checkpoint of the primary. It gets as many as it asks for only if
// commits depend on it.
bool RoomKeeper::grants_checkpoint(const Now& now, const RoomFacts& seen) {
  const health::Report* own = view_->report_of(view_->self());
  const std::uint64_t wanted = view_->wanted_checkpoint();
  if (own == nullptr || !own->primary || wanted <= granted_up_to_ || wanted > own->received)
    return false;
  std::erase_if(granted_, [&now](TimePoint at) { return now.boot - at >= kGrantsCountFor; });
  const auto content = std::ranges::count_if(view_->reports(), [](const auto& each) {
    return each.second->streams && each.second->wants_checkpoint == 0;
  });
  if (std::cmp_greater_equal(content, standbys_to_keep(seen)) && granted_.size() >= kMostGrants)
    return false;
  granted_.push_back(now.boot);
  granted_up_to_ = own->received;
  return true;
}

}  // namespace fluxpg::supervisor
