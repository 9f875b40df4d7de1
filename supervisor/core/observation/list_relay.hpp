// Gets the Flux API's answers from another node while this one gets none, and does the same for
// others. Otherwise one host without the API would hold up evictions, joins and recoveries.
#pragma once

#include <map>

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class ListRelay {
 public:
  // An answer to this node's own poll. Only those are passed on.
  void take(const Now& now, const Observation& observed, const discovery::Answer& answer,
            Effects& out);
  void take(const gossip::ListRequest& request, gossip::Route route) {
    askers_[request.from] = route;
  }
  // `is_urgent`: a decision waits for the list.
  void tick(const Now& now, const Observation& observed, bool is_urgent, Effects& out);
  bool awaits_list() const { return !askers_.empty(); }

 private:
  std::map<NodeId, gossip::Route> askers_;
  TimePoint fails_since_ = kNever;
  TimePoint asked_at_{};
  std::size_t turn_ = 0;
};

discovery::Good answer_from(const gossip::ListCopy& copy);

}  // namespace fluxpg::supervisor
