// The rules for going on without a proof that no commit is lost: when, and from which copy.
//
// They are the same whether etcd has lost its majority, has lost all its data, or lives on beside a
// database that can elect no primary.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/expected.hpp"
#include "supervisor/core/interface/reasons/survival.hpp"
#include "supervisor/core/observation/gone.hpp"

namespace fluxpg::supervisor {

struct BestCopy {
  // The live nodes with a copy, which elect the furthest one. Empty: the backups are restored.
  std::vector<std::string> holders;
  record::Loss loss;
  const gossip::NodeInfo* furthest = nullptr;  // of the holders
};

// This node and the live ones, without twins and those that have left.
std::vector<const gossip::NodeInfo*> nodes_at_hand(const Observation& observed);

// A live node of another cluster that has a primary, or may get one before this node's cluster.
std::optional<SurvivalWait> wait_for_other_cluster(const Observation& observed);
// A cluster that renews the claim on the backups lives, also if nobody hears it.
std::optional<SurvivalWait> wait_for_claim(const Now& now, const Observation& observed);
// What forbids going on, also with a proof: those two, an operator's settings, and older nodes.
std::optional<SurvivalWait> obstacle_to_going_on(const Now& now, const Observation& observed);

// Each of `needed` must answer, or have been gone for half an hour. No other node that may have a
// copy may be silent and listed. `trouble_began`: the half hour begins no earlier.
std::optional<SurvivalWait> wait_for_lost_nodes(const Now& now, const Observation& observed,
                                                const std::vector<NamedNode>& needed,
                                                TimePoint trouble_began);

// For a node that has a copy of a cluster's database, and none of its etcd: the silent nodes that
// it has known, and whose copy is not at hand.
std::vector<NamedNode> lost_holders(const Now& now, const Observation& observed);

// Without the backups, so there may be no holder.
Expected<BestCopy, SurvivalWait> best_copy_on_nodes(const Now& now, const Observation& observed);
Expected<BestCopy, SurvivalWait> best_copy(const Now& now, const Observation& observed);
// Makes Patroni go on from that copy, and tells of the loss. `old_sync` is the value of /sync.
std::vector<etcd::Write> writes_for(const BestCopy& copy, const std::string& app,
                                    const std::string& old_sync);
// True until the first primary, if the founders had a copy and the backups have turned out further.
bool restores_instead_of_copy(const EtcdView& view);
// The copy with which the founders began, unless the backups take its place.
const verdict::DatabaseCopy* kept_copy(const EtcdView& view);
// True if that is this node's copy, and it has yet to say which commits may be missing.
bool has_doubtful_kept_copy(const Observation& observed);
// Tells of a loss, unless another node has done so.
etcd::Txn note_of(const record::Loss& loss, const std::string& app);

}  // namespace fluxpg::supervisor
