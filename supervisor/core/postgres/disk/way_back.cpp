#include "supervisor/core/postgres/disk/way_back.hpp"

#include <algorithm>
#include <utility>

#include "supervisor/core/postgres/disk/room.hpp"

namespace fluxpg::supervisor {

namespace {

// A file system takes a file's name away first, and frees its blocks later.
constexpr Duration kBlocksAreFreedWithin = seconds(5);
constexpr Duration kWalYieldsWithin = seconds(30);

// The fewest that keep writes going, or none. The largest goes first, because the other one is then
// most likely to stay.
std::vector<WayBack> fewest_that_help(const WayBackFacts& seen) {
  const std::uint64_t lacks = health::lacking({seen.size, seen.unused + seen.yields}, false);
  const std::uint64_t needed = std::max(lacks, health::least_gain(seen.size));
  std::multimap<std::uint64_t, WayBack, std::greater<>> by_size;
  for (const auto& [way, bytes] : seen.ways)
    by_size.emplace(bytes, way);

  std::vector<WayBack> chosen;
  std::uint64_t freed = 0;
  for (const auto& [bytes, way] : by_size) {
    chosen.push_back(way);
    freed += bytes;
    if (freed >= needed)
      return chosen;
  }
  return {};
}

}  // namespace

std::vector<WayBack> WayBackKeeper::take(TimePoint now, const WayBackFacts& seen) {
  WayBackFacts offered = seen;
  offered.yields = expected_yields(now, seen);
  const bool is_short_now = offered.unused + offered.yields < mark_of(seen.size);
  const bool was_short = std::exchange(was_short_, is_short_now);
  if (!is_short_now || !was_short || now < rests_until_)
    return {};

  // Until the new version works here, the old one is this node's only copy. Repair decides about
  // such a copy.
  const health::Report* own = view_->report_of(view_->self());
  const bool works = own != nullptr && (own->primary || own->streams);
  if (!works)
    offered.ways.erase(WayBack::kOldVersion);

  std::vector<WayBack> going = fewest_that_help(offered);
  if (!going.empty())
    rests_until_ = now + kBlocksAreFreedWithin;
  return going;
}

// The primary's mark lies just before it refuses writes. Standbys stop writes only when they lose
// their margin, so theirs are spread down to there. A standby that hears of no other takes the
// lowest.
std::uint64_t WayBackKeeper::mark_of(std::uint64_t size) const {
  const std::uint64_t spread = health::full_mark(size);
  const std::uint64_t lowest = health::whole_reserve(size) + spread / 2;
  if (view_->primary() == view_->self())
    return lowest + spread;
  std::uint64_t standbys = 1;
  std::uint64_t later = 0;
  for (const auto& [node, report] : view_->reports()) {
    if (node == view_->self() || report->primary)
      continue;
    ++standbys;
    if (view_->self() < node)
      ++later;
  }
  return lowest + spread * later / standbys;
}

// What yields counts as room, unless the disk stays full all the same.
std::uint64_t WayBackKeeper::expected_yields(TimePoint now, const WayBackFacts& seen) {
  recent_yields_[now] = seen.yields;
  recent_yields_.erase(recent_yields_.begin(),
                       recent_yields_.lower_bound(now - kBlocksAreFreedWithin));
  std::uint64_t yields = 0;
  for (const auto& [time, bytes] : recent_yields_)
    yields = std::max(yields, bytes);

  const bool is_full = health::lacking({seen.size, seen.unused}, false) != 0;
  if (full_.holds_for(is_full, now, kWalYieldsWithin))
    return 0;
  return yields;
}

}  // namespace fluxpg::supervisor
