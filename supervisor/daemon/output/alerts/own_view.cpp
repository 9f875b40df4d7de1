#include "supervisor/daemon/output/alerts/own_view.hpp"

#include <algorithm>
#include <utility>

#include "supervisor/daemon/os/plain_text.hpp"

namespace fluxpg::daemon::alerts {

namespace {
// JSON in ASCII can triple a text, and all must fit into one bulletin.
constexpr std::size_t kPostedProblems = 10;
constexpr std::size_t kPostedBytes = 400;
}  // namespace

void OwnView::look(TimePoint now, const supervisor::NodeStatus& status, Notice& own) {
  own.name = status.self_name;
  own.gravity = events::gravity_of(status);
  own.commits = own.gravity < Gravity::kUnwritable && status.writable.value_or(false);
  // The time that the start took must not count for the next trouble.
  if (own.gravity == Gravity::kHealthy && !was_healthy_) {
    was_healthy_ = true;
    lasting_ = events::Lasting();
  }

  std::vector<std::string> ids;
  for (const supervisor::Problem& problem : status.problems)
    ids.push_back(events::fingerprint(problem));
  std::set<std::string> holding(ids.begin(), ids.end());
  if (own.gravity >= Gravity::kUnwritable)
    holding.insert("unwritable");
  if (own.gravity == Gravity::kMajorityLost)
    holding.insert("lost");
  lasting_.take(now, holding, was_healthy_ ? after_ : std::max(after_, kFirstStart));

  // A problem keeps its first text, or each second would bring a new bulletin.
  const auto before = std::exchange(own.problems, {});
  own.codes.clear();
  for (std::size_t i = 0; i < ids.size() && own.problems.size() < kPostedProblems; ++i) {
    if (!lasting_.lasts(ids[i]))
      continue;
    own.codes.insert(status.problems[i].code.text());
    own.problems.emplace(ids[i], before.contains(ids[i])
                                     ? before.at(ids[i])
                                     : plain_text(with_code(status.problems[i]), kPostedBytes));
  }
  own.lasting = own.problems.empty() ? Gravity::kHealthy : Gravity::kDegraded;
  if (lasting_.lasts("unwritable") && holding.contains("unwritable"))
    own.lasting = Gravity::kUnwritable;
  if (lasting_.lasts("lost") && holding.contains("lost"))
    own.lasting = Gravity::kMajorityLost;
}

}  // namespace fluxpg::daemon::alerts
