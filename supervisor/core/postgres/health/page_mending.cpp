#include "supervisor/core/postgres/health/page_mending.hpp"

namespace fluxpg::supervisor {

namespace {
using DamageKind = PagesSeen::Damage::Kind;
constexpr Duration kMendingBegins = seconds(30);  // or its result has arrived
constexpr std::size_t kMostNames = 5;
}  // namespace

void PageMending::take(TimePoint now, const PagesSeen& seen, Effects& out) {
  seen_ = seen;
  std::erase_if(mendings_, [&seen](const auto& each) {
    return !std::ranges::contains(seen.damaged, each.first, &PagesSeen::Damage::path);
  });
  bool needs_copy = false;
  for (const PagesSeen::Damage& damage : seen.damaged) {
    if (!may_be_mended(now, damage, out) && !damage.is_unlogged)
      needs_copy = true;
  }
  if (!needs_copy) {
    damage_id_ = 0;
  } else if (damage_id_ == 0) {
    damage_id_ = (out.random().next() >> 32) | 1;
  }
}

bool PageMending::may_be_mended(TimePoint now, const PagesSeen::Damage& damage, Effects& out) {
  if (damage.kind == DamageKind::kTable)
    return false;
  const auto [found, is_new] = mendings_.try_emplace(damage.path);
  Mending& mending = found->second;
  if (is_new && damage.kind == DamageKind::kMap)
    out.push(ClearMap{damage.path});
  const health::Report* primary = view_->report_of(view_->primary());
  const bool needs_primary = damage.kind == DamageKind::kIndex && primary != nullptr;
  const bool is_at_work = needs_primary && primary->rebuilds;
  if (mending.stands.holds_for(!is_at_work, now, kMendingBegins) ||
      (needs_primary && primary->damage_id != 0))
    mending.is_in_vain = true;
  return !mending.is_in_vain;
}

void PageMending::tick(Effects& out) {
  std::set<std::string> wanted;
  for (const auto& [node, report] : view_->reports())
    wanted.insert(report->damaged_indexes.begin(), report->damaged_indexes.end());
  std::erase_if(tried_, [&wanted](const std::string& path) { return !wanted.contains(path); });
  const health::Report* own = view_->report_of(view_->self());
  if (rebuilds_ || own == nullptr || !own->commits())
    return;
  // A table with damaged pages gives no index, so such a primary leaves it to the repair.
  if (own->damage_id != 0)
    return;
  const auto next = std::ranges::find_if(
      wanted, [this](const std::string& path) { return !tried_.contains(path); });
  if (next == wanted.end())
    return;
  tried_.insert(*next);
  rebuilds_ = true;
  out.push(RebuildIndex{*next, own->free_mb * health::kMb});
}

void PageMending::fill(health::Report& report) const {
  std::set<std::string> names;
  bool is_unsound = seen_.has_suspects;
  for (const PagesSeen::Damage& damage : seen_.damaged) {
    is_unsound = is_unsound || !damage.is_unlogged;
    names.insert(damage.name + (damage.is_unlogged ? " (unlogged)" : ""));
    const bool awaits_rebuild =
        damage.kind == DamageKind::kIndex && !mendings_.at(damage.path).is_in_vain;
    if (awaits_rebuild && report.damaged_indexes.size() < kMostNames)
      report.damaged_indexes.push_back(damage.path);
  }
  for (const std::string& name : names | std::views::take(kMostNames))
    report.damaged += (report.damaged.empty() ? "" : ", ") + name;
  if (names.size() > kMostNames)
    report.damaged += " and " + std::to_string(names.size() - kMostNames) + " more";
  report.doubts_pages = seen_.doubts && names.empty();
  report.damage_id = damage_id_;
  report.rebuilds = rebuilds_;
  if (!report.primary)
    report.wants_checkpoint = std::max(report.wants_checkpoint, seen_.wants_checkpoint);
  if (!is_unsound)
    report.verified_for = seen_.searched_for;
}

}  // namespace fluxpg::supervisor
