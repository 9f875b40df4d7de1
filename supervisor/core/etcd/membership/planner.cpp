#include "supervisor/core/etcd/membership/planner.hpp"

#include "supervisor/core/etcd/membership/evictions.hpp"
#include "supervisor/core/etcd/membership/joining.hpp"
#include "supervisor/core/etcd/membership/voluntary.hpp"

namespace fluxpg::supervisor {

// Removals come first, because etcd adds no member while a voter is down. The learner comes before
// newcomers, because etcd allows only one. A change that has to wait blocks none after it. One that
// is due does, until a ballot about it fails.
Plan plan(const PlanInput& input, const MembershipSettings& rules) {
  Plan out;
  out.change = plan_eviction(input, rules, out.waiting);
  if (!out.change)
    out.change = plan_leave(input, out.waiting);
  if (!out.change)
    out.change = plan_step_down(input, rules, out.waiting);
  if (!out.change)
    out.change = plan_learner(input, rules, out.waiting);
  if (!out.change)
    out.change = plan_join(input, rules, out.waiting);
  return out;
}

}  // namespace fluxpg::supervisor
