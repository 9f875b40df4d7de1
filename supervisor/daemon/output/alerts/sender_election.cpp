#include "supervisor/daemon/output/alerts/sender_election.hpp"

#include <algorithm>
#include <tuple>

namespace fluxpg::daemon::alerts {

bool SenderElection::take(TimePoint now, Notice& own, const std::vector<Notice>& others) {
  const auto rank = [](const Notice& notice) {
    return std::tuple(!notice.sends, !notice.wants, std::string_view(notice.name));
  };
  const Notice* first = &own;
  for (const Notice& other : others) {
    if (rank(other) < rank(*first))
      first = &other;
  }
  own.backs = first->wants || first->sends ? first->name : "";
  if (first != &own || !own.wants || own.sends) {
    first_since_.reset();
    return false;
  }
  if (!first_since_)
    first_since_ = now;
  return now - *first_since_ >= kPatience ||
         std::ranges::all_of(others,
                             [&own](const Notice& other) { return other.backs == own.name; });
}

}  // namespace fluxpg::daemon::alerts
