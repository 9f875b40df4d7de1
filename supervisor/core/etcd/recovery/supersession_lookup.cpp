#include "supervisor/core/etcd/recovery/supersession_lookup.hpp"

#include <algorithm>

#include "base/search.hpp"
#include "supervisor/core/etcd/recovery/foreign_cluster.hpp"
#include "supervisor/core/etcd/recovery/survivor_survey.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kAskEvery = seconds(2);
constexpr Duration kLookUpSilentEvery = seconds(1);
constexpr Duration kOthersHeardWithin = seconds(6);  // after the start, while a voter is silent
// After the start, while no etcd of another cluster has answered.
constexpr Duration kAnswerPatience = seconds(20);
// The same, if a daemon confirms that such an etcd works.
constexpr Duration kServingPatience = seconds(60);
constexpr Duration kRecoveryPatience = minutes(3);  // the same, while a member recovers

const verdict::Founder* find_founder(const Observation& observed, const NodeId& node) {
  return find_where(observed.state.plan()->founders,
                    [&node](const verdict::Founder& f) { return f.node == node; });
}

// True if the notice is about this node's cluster, and some node signed it.
bool is_about_us(const Observation& observed, const record::RecoveryNotice& word) {
  return word.cluster && word.cluster == observed.state.cluster() && word.node &&
         observed.signing.verify(word.node, record::signed_bytes(word), word.signature);
}

// True if the notice is about the cluster of the plan that this node started, and one of the
// founders signed it.
bool is_of_our_plan(const Observation& observed, const record::RecoveryNotice& word) {
  return word.founding_token == observed.state.plan()->token &&
         own_seat(observed, word) != nullptr && find_founder(observed, word.node) != nullptr &&
         observed.signing.verify(word.node, record::signed_bytes(word), word.signature);
}

// True if a voter of this node's cluster signed the notice about it.
bool is_ours(const Observation& observed, const record::RecoveryNotice& word) {
  if (bootstrap_outcome_unknown(observed.state))
    return is_of_our_plan(observed, word);
  const auto voters = known_voters(observed);
  // If this node never read the key of a voter, it compares the voter's name in etcd's member list.
  const auto spoke = [&word](const auto& voter) {
    const auto named = [&](const auto& v) {
      return v.member == word.member && v.node == word.node && v.name == voter.name;
    };
    return voter.member == word.member &&
           (voter.node == word.node || (!voter.node && std::ranges::any_of(word.voters, named)));
  };
  const auto own = [&observed](const KnownVoter& voter) {
    return voter.member == observed.state.member();
  };
  // A learner may know an old list of voters. No majority depends on its copy, so a voter that the
  // notice itself names is enough.
  const bool has_vote = std::ranges::any_of(voters, own);
  const bool by_a_voter =
      std::ranges::any_of(voters, spoke) || (!has_vote && std::ranges::any_of(word.voters, spoke));
  const auto& learners = observed.state.learners();  // one of them may have been promoted since
  const bool by_one_of_us = by_a_voter || std::ranges::any_of(learners, spoke);
  return by_one_of_us && is_about_us(observed, word);
}

// The voters, or founders, that gossip does not reach.
std::vector<NodeId> silent(const Observation& observed) {
  std::vector<NodeId> nodes;
  if (bootstrap_outcome_unknown(observed.state)) {
    for (const verdict::Founder& founder : observed.state.plan()->founders)
      nodes.push_back(founder.node);
  } else {
    for (const KnownVoter& voter : observed.state.voters())
      nodes.push_back(voter.node);
  }
  std::erase_if(nodes, [&observed](const NodeId& node) { return observed.alive(node); });
  return nodes;
}

bool is_served_elsewhere(const Now& now, const Observation& observed) {
  const auto others = observed.members_of_other_clusters();
  return std::ranges::any_of(others, [&](const gossip::NodeInfo* info) {
    return etcd_confirmed_recently(now, observed, info->id);
  });
}

// True if a member of this node's cluster has begun a recovery, whose notice does not exist yet.
bool member_recovers(const Observation& observed) {
  const auto recovers = [&observed](const auto& known) {
    const gossip::MemberView* heard = observed.heard(known.node);
    return heard != nullptr && heard->info.data == gossip::DataState::kHasEtcd &&
           !heard->info.cluster;
  };
  return std::ranges::any_of(observed.state.voters(), recovers) ||
         std::ranges::any_of(observed.state.learners(), recovers);
}

// The address of a silent node's etcd: from gossip, or as this node saved it before its restart.
// nullopt: unknown.
std::optional<EtcdTarget> etcd_of_silent(const Observation& observed, const NodeId& node) {
  if (const gossip::NodeInfo* info = observed.info(node))
    return Observation::etcd_of(*info);
  const auto& peers = observed.state.peers;
  const auto peer = std::ranges::find_if(peers, [&node](const Peer& p) { return p.id == node; });
  if (!node || peer == peers.end())
    return std::nullopt;
  return EtcdTarget{false, {peer->address, observed.config.ports.etcd_client}, host_name(node)};
}

}  // namespace

bool bootstrap_outcome_unknown(const NodeState& state) {
  return state.is<life::Bootstrapping>();
}

// If the node that signed never read this node's key, the notice names this node as etcd's member
// list does.
const record::SupersededVoter* own_seat(const Observation& observed,
                                        const record::RecoveryNotice& word) {
  const verdict::Founder* const own = find_founder(observed, observed.self());
  const auto is_ours = [&](const auto& v) {
    return v.node == observed.self() || (!v.node && own != nullptr && v.name == own->name);
  };
  return find_where(word.voters, is_ours);
}

std::vector<EtcdTarget> SupersessionLookup::whom(const Observation& observed,
                                                 const std::vector<const gossip::NodeInfo*>& others,
                                                 bool down) const {
  std::vector<EtcdTarget> targets;
  for (const gossip::NodeInfo* member : others)
    targets.push_back(Observation::etcd_of(*member));
  if (!targets.empty() || !down || word_ || answered_)
    return targets;
  for (const NodeId& node : silent(observed)) {
    if (auto target = etcd_of_silent(observed, node))
      targets.push_back(std::move(*target));
  }
  return targets;
}

void SupersessionLookup::tick(const Now& now, const Observation& observed,
                              const std::vector<const gossip::NodeInfo*>& others, bool down,
                              Effects& out) {
  if (!others.empty())
    met_ = true;
  if (down && member_recovers(observed))
    recovery_until_ = now.boot + kAnswerPatience;
  if (now.boot < ask_at_)
    return;
  const auto targets = whom(observed, others, down);
  if (targets.empty())
    return;
  ask_at_ = now.boot + (met_ ? kAskEvery : kLookUpSilentEvery);
  // Asks each etcd in turn for what its cluster agrees on, and for its own copy. An etcd without a
  // leader answers only the second.
  const bool locally = reads_locally_ || !met_;
  const std::string& app = observed.config.app;
  const ClusterId cluster = observed.state.cluster();
  const etcd::Range about_ours =
      cluster ? etcd::Range{record::superseded_key(app, cluster), false, locally, 1, false}
              : etcd::Range{record::superseded_prefix(app), true, locally, 0, false};
  const LookupRead purpose = locally ? LookupRead::kLocal : LookupRead::kOfAll;
  out.ask(purpose, targets[turn_ % targets.size()], about_ours, kAskEvery);
  if (locally)
    ++turn_;
  reads_locally_ = !locally;
}

void SupersessionLookup::handle(const Observation& observed, LookupRead purpose,
                                const etcd::Result& result) {
  const auto* range = result ? std::get_if<etcd::RangeResult>(&*result) : nullptr;
  if (range == nullptr || range->header.cluster == observed.state.cluster())
    return;
  met_ = true;
  // A member's own copy may be behind, and lack the notice for that reason.
  if (purpose == LookupRead::kOfAll)
    answered_ = true;
  for (const etcd::KeyValue& kv : range->kvs) {
    const auto word = record::superseded_from_json(kv.value);
    if (!word)
      continue;
    if (is_ours(observed, *word))
      word_ = Word{*word, range->header.cluster};
    if (is_about_us(observed, *word))
      unproven_ = Word{*word, range->header.cluster};
  }
}

std::string SupersessionLookup::waits_for(const Now& now, const Observation& observed) const {
  const Duration since = now.boot - observed.started;
  if (word_)
    return "";
  if (now.boot < recovery_until_ && since < kRecoveryPatience)
    return "another node to end its recovery";
  if (answered_)
    return "";
  if (met_ && since < (is_served_elsewhere(now, observed) ? kServingPatience : kAnswerPatience))
    return "an etcd of another cluster to say whether this one was given up for it";
  if (since >= kOthersHeardWithin || silent(observed).empty())
    return "";
  return "the others to be heard: one of them may have been recovered meanwhile";
}

}  // namespace fluxpg::supervisor
