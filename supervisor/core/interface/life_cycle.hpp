// The only functions that lead from one state of a node's membership to another.
//
// A part passes the result to Effects::become. README.md shows the states and these functions as a
// diagram, and a test compares them. Each function ends the process if `node` is in a state that it
// does not lead from.
#pragma once

#include <vector>

#include "supervisor/core/interface/node_state.hpp"

namespace fluxpg::supervisor {

// This node agrees to the plan, and to no earlier one from now on.
NodeState promise_bootstrap(NodeState node, verdict::FoundingPlan plan);
// etcd may run as a founder of the promised plan.
NodeState start_bootstrap(NodeState node);
// The plan was not committed. Its etcd is stopped, and never starts again with an empty disk: it
// would have forgotten its votes.
NodeState abandon_bootstrap(NodeState node);
// The plan was committed after all, and etcd's data is still here.
NodeState resume_bootstrap(NodeState node);
// The data of the abandoned plan is archived.
NodeState finish_abandoning(NodeState node);

// This node's etcd is, or is about to be, that member of that cluster.
NodeState join_cluster(NodeState node, ClusterId cluster, MemberId member);
// The cluster removed this node, and its data is gone.
NodeState lose_membership(NodeState node);
// An operator replaced this node's cluster, and its data is archived. The node prefers to join
// `recovered`.
NodeState prepare_rejoin(NodeState node, ClusterId recovered);

NodeState begin_restore(NodeState node, RestoreOrder order);
// The restore failed, and etcd's data is as it was.
NodeState cancel_restore(NodeState node);
// The restored copy is in the place of etcd's data.
NodeState use_restored_data(NodeState node);
// The restored etcd holds the keys that make it this app's cluster.
NodeState commit_restore(NodeState node, ClusterId cluster, MemberId member);

// ---- what a node learns about its cluster, without a change of its state ----

NodeState remember_members(NodeState node, std::vector<KnownVoter> voters,
                           std::vector<KnownLearner> learners);
// `recovered` claims to replace this node's cluster, whose majority lives.
NodeState reject_recovery(NodeState node, ClusterId recovered);

}  // namespace fluxpg::supervisor
