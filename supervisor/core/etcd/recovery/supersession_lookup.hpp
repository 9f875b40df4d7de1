// Asks other etcds whether an operator replaced this node's cluster while the node was away.
//
// The answer is a recovery notice in the recovered cluster's etcd, signed by the voter that was
// recovered. This node asks the etcd of each live node with data of another cluster. At first it
// also asks the etcds of silent voters, because an etcd may run without its daemon.
//
// A founder may stop before it saves that its plan was committed. Then it does not know the id of
// its cluster. It reads all notices, and finds its own by the token of its plan.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

// True if this node started a bootstrap plan and does not know whether it was committed.
bool bootstrap_outcome_unknown(const NodeState& state);
// This node as a voter of the cluster that the notice is about. nullptr: it was none.
const record::SupersededVoter* own_seat(const Observation& observed,
                                        const record::RecoveryNotice& word);

class SupersessionLookup {
 public:
  struct Word {
    record::RecoveryNotice superseded;
    // The cluster that holds the notice: the recovered one, or one that replaced it in turn.
    ClusterId answered;
  };

  // `others`: the live members of other clusters. `down`: this node's etcd is stopped.
  void tick(const Now& now, const Observation& observed,
            const std::vector<const gossip::NodeInfo*>& others, bool down, Effects& out);
  void handle(const Observation& observed, LookupRead purpose, const etcd::Result& result);
  // The notice that a voter of this node's cluster signed.
  const std::optional<Word>& word() const { return word_; }
  // A notice about this node's cluster, signed by a node that is not known as a voter of it.
  const std::optional<Word>& unproven() const { return unproven_; }
  void believe_unproven() { word_ = unproven_; }
  // What this node waits for before it starts its etcd. Empty: nothing.
  std::string waits_for(const Now& now, const Observation& observed) const;

 private:
  std::vector<EtcdTarget> whom(const Observation& observed,
                               const std::vector<const gossip::NodeInfo*>& others, bool down) const;

  std::optional<Word> word_;
  std::optional<Word> unproven_;
  bool met_ = false;  // since this daemon started, a node with data of another cluster was heard
  bool answered_ = false;  // the etcd of such a node has answered, with a notice or without
  std::size_t turn_ = 0;
  bool reads_locally_ = false;
  TimePoint ask_at_{};
  // By then, the notice of a recovery that was under way has been read.
  TimePoint recovery_until_{};
};

}  // namespace fluxpg::supervisor
