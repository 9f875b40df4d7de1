#include "supervisor/core/postgres/repair/sound_copy.hpp"

#include <algorithm>

#include "base/search.hpp"

namespace fluxpg::supervisor {

namespace {
// One loss often follows another, and each request makes all nodes read everything.
constexpr Duration kAnswerServesFor = minutes(10);
}  // namespace

void SoundCopy::tick(const Now& now, bool needed, Effects& out) {
  if (needed)
    needed_at_ = now.boot;
  if (needed && id_ == 0)
    id_ = out.random().next() | 1;
  if (now.boot - needed_at_ >= kAnswerServesFor)
    id_ = 0;
}

bool SoundCopy::is_on(const NodeId& node) const {
  const health::Report* report = view_->report_of(node);
  if (report == nullptr || !(report->primary || report->streams) || report->damage_id != 0 ||
      report->doubts_pages)
    return false;
  return contains(report->verified_for, id_);
}

bool SoundCopy::is_elsewhere() const {
  return std::ranges::any_of(view_->reports(), [&](const auto& each) {
    return each.first != view_->self() && is_on(each.first);
  });
}

}  // namespace fluxpg::supervisor
