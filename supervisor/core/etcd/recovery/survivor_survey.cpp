#include "supervisor/core/etcd/recovery/survivor_survey.hpp"

#include <algorithm>

namespace fluxpg::supervisor {

using gossip::DataState;
using gossip::State;

namespace {

constexpr Duration kScanEvery = seconds(3);
// An etcd that restarts without a leader stops answering, also to its own node. So does Patroni if
// it stops. If the other nodes remembered the last answers for ever, each of two survivors could
// name the other one as the better copy.
constexpr Duration kAnswerLasts = seconds(30);
constexpr std::size_t kMostAsked = 9;  // nodes at a time, besides this one
// Silent and unlisted for so long: not taken for alive elsewhere.
constexpr Duration kGoneWhenUnlisted = seconds(60);

// True if this node says that it is no member of its cluster any more. A voter whose etcd missed
// the removal still lists it.
bool was_removed(const Observation& observed, const NodeId& node) {
  const gossip::NodeInfo* info = observed.info(node);
  return observed.alive(node) && info->cluster && !info->member;
}

bool is_learner(const Observation& observed, MemberId member) {
  if (!observed.view.has_list())
    return known_learner(observed.state, member) != nullptr;
  const etcd::Member* listed = observed.view.find(member);
  return listed != nullptr && listed->learner;
}

LostVoter lost_voter(const Now& now, const Observation& observed, const KnownVoter& voter) {
  LostVoter lost{
      voter.member, voter.node,     voter.name, voter.address, "", discovery::Presence::kUnknown,
      "",           voter.uncertain};
  const gossip::MemberView* heard = observed.heard(voter.node);
  Duration silent = now.boot - observed.started;
  if (heard != nullptr) {
    silent = now.boot - heard->since;
    lost.since = "silent for " + whole_seconds(silent);
    if (heard->state == State::kLeft)
      lost.since += " after it said that it leaves";
    if (observed.alive(voter.node))
      lost.since = "answers with data of another cluster";
    if (heard->last_answer != TimePoint{})
      lost.since += ", its last answer to this node is " +
                    whole_seconds(now.boot - heard->last_answer) + " old";
  } else {
    lost.since = "not heard since fluxpgd started here " + whole_seconds(silent) + " ago";
    const std::int64_t before =
        voter.silent_since_ms == 0 ? 0 : unix_ms(now.wall) - voter.silent_since_ms;
    if (before > to_ms(silent) + 2000)
      lost.since += ", and silent for " + std::to_string(before / 1000) + " s in all";
  }
  if (!voter.address.empty())
    lost.listed = observed.listing.presence(now, voter.address);
  if (lost.listed == discovery::Presence::kListed)
    lost.may_live = "it is listed, and only silent: it may be cut off from here and live";
  if (lost.listed == discovery::Presence::kUnknown)
    lost.may_live = "whether " + observed.config.listing.source() + " lists it is not known";
  if (lost.listed == discovery::Presence::kUnlisted && silent < kGoneWhenUnlisted)
    lost.may_live = "it fell silent less than a minute ago";
  if (lost.may_live.empty() && observed.config.listing.from_nodes)
    lost.may_live =
        "NODES lacks it, but that stops no machine: it may be cut off from here and live";
  const auto replaced = [&voter](const auto& entry) {
    return entry.second.state == State::kAlive && entry.first != voter.node &&
           entry.second.info.address == voter.address;
  };
  if (std::ranges::any_of(observed.gossip.members(), replaced)) {
    lost.since += "; another node answers at its address, so its disk is gone";
    lost.may_live.clear();
  }
  if (was_removed(observed, voter.node)) {
    lost.since = "says that it was removed from the cluster";
    lost.may_live.clear();
  }
  return lost;
}

std::string cure(const Observation& observed, const MajorityLoss& loss) {
  if (loss.live >= loss.needed)
    return "the daemons of a majority answer, but etcd has no leader: look at etcd's log on these "
           "nodes, and at the links between their "
           "etcd ports";
  const std::size_t missing = loss.needed - loss.live;
  std::vector<std::string> names;
  for (const LostVoter& voter : loss.lost) {
    if (!was_removed(observed, voter.node))
      names.push_back(named(voter));
  }
  if (names.size() < missing)
    return "too few voters can come back; `fluxpgctl recover` shows what there is to recover from";
  std::string text =
      missing == 1 && names.size() > 1
          ? enumerated(names, " or ") + " coming back with its data is enough"
      : missing == names.size()
          ? enumerated(names) + " must come back with " + (missing == 1 ? "its" : "their") + " data"
          : std::to_string(missing) + " of " + enumerated(names) +
                " must come back with their data";
  return text +
         "; if they are gone for good, `fluxpgctl recover` shows what there is to recover from";
}

}  // namespace

ClusterId reported_cluster(const Observation& observed) {
  if (observed.state.cluster())
    return observed.state.cluster();
  return observed.view.has_list() ? observed.view.list().header.cluster : ClusterId{};
}

bool counts_as_live(const Observation& observed, const NodeId& node) {
  if (node == observed.self())
    return true;
  const gossip::NodeInfo* info = observed.info(node);
  return observed.alive(node) && !was_removed(observed, node) &&
         (!info->cluster || info->cluster == reported_cluster(observed));
}

bool etcd_works(const Now& now, const Observation& observed, const NodeId& node) {
  if (node == observed.self())
    return observed.view.own_answers(now);
  return (counts_as_live(observed, node) && !observed.etcd_fails(now, node)) ||
         observed.reachable_only_through_etcd(now, node);
}

bool follows_leader(const Now& now, const Observation& observed) {
  return observed.view.own_has_leader(now) &&
         (!observed.view.own()->learner || observed.view.list_is_current(now));
}

void SurvivorSurvey::tick(const Now& now, const Observation& observed, Effects& out) {
  if (asked_at_ != kNever && now.boot < asked_at_ + kScanEvery)
    return;
  asked_at_ = now.boot;
  asked_.clear();
  const auto ask_postgres = [&](const NodeId& node, AskPostgres ask) {
    ask.id = out.number();
    asked_[ask.id] = node;
    out.push(std::move(ask));
  };
  if (observed.config.runs_patroni)
    ask_postgres(observed.self(), {});
  for (const auto& [id, member] : observed.gossip.members()) {
    if (!observed.alive(id) || asked_.size() > kMostAsked)
      continue;
    if (member.info.member)
      out.ask(SurvivorStatus{}, Observation::etcd_of(member.info), etcd::GetStatus{}, seconds(2));
    if (observed.config.runs_patroni)
      ask_postgres(id, {{}, false, {member.info.address, member.info.ports.patroni}});
  }
  if (observed.config.runs_patroni && observed.state.member())
    out.ask_own(SurvivorStatus{},
                etcd::Range{record::patroni_prefix(observed.config.app), true, true, 0, false},
                seconds(2));
}

void SurvivorSurvey::handle(const etcd::Result& result) {
  const auto* status = result ? std::get_if<etcd::Status>(&*result) : nullptr;
  if (status != nullptr)
    etcd_[{status->header.cluster, status->header.member}] = {*status, asked_at_};
  if (const auto* range = result ? std::get_if<etcd::RangeResult>(&*result) : nullptr)
    keys_ = *range;
}

std::optional<record::PatroniCluster> SurvivorSurvey::keys(const Now& now,
                                                           const Observation& observed) const {
  if (!keys_ || !observed.view.own_answers(now))
    return std::nullopt;
  const etcd::Header& read = keys_->header;
  if (read.cluster != observed.state.cluster() ||
      read.revision < observed.view.own()->header.revision)
    return std::nullopt;
  const std::string prefix = record::patroni_prefix(observed.config.app);
  record::PatroniCluster cluster;
  for (const etcd::KeyValue& kv : keys_->kvs) {
    if (kv.key.starts_with(prefix))
      cluster.take(kv.key.substr(prefix.size()), kv.value, kv.mod_revision);
  }
  return cluster;
}

void SurvivorSurvey::handle(const PostgresReplied& reply) {
  const auto asked = asked_.find(reply.id);
  if (asked != asked_.end() && reply.place)
    postgres_[asked->second] = {*reply.place, asked_at_};
}

Survivor SurvivorSurvey::survivor(const Now& now, const Observation& observed,
                                  const gossip::NodeInfo& info,
                                  const std::vector<KnownVoter>& voters) const {
  Survivor out;
  out.node = info.id;
  out.name = info.name;
  out.address = info.address;
  out.self = info.id == observed.self();
  out.cluster = info.cluster;
  out.data = info.data;
  out.has_database = observed.config.runs_patroni && !info.system_id.empty();
  const KnownVoter* seat = find(voters, info.member);
  // Another node whose vote is uncertain is not recommended for `recover`: it may know that it has
  // no vote, and refuse.
  const bool votes = seat != nullptr && seat->node == info.id && (out.self || !seat->uncertain);
  if (info.cluster == reported_cluster(observed) && info.data == DataState::kHasEtcd) {
    const bool usable =
        is_learner(observed, info.member) && (!out.self || has_patroni_keys(observed));
    out.copy = votes ? EtcdCopy::kOfVoter : usable ? EtcdCopy::kOfLearner : EtcdCopy::kNone;
  }
  const auto seen = etcd_.find({info.cluster, info.member});
  const bool answers = seen != etcd_.end() && now.boot - seen->second.asked_at < kAnswerLasts;
  const etcd::Status* status = out.self && observed.view.own() ? &*observed.view.own()
                               : answers                       ? &seen->second.answer
                                                               : nullptr;
  if (status != nullptr) {
    out.raft_index = status->raft_applied_index;
    out.raft_term = status->header.raft_term;
  }
  const auto place = postgres_.find(info.id);
  if (place != postgres_.end() && now.boot - place->second.asked_at < kAnswerLasts)
    out.postgres = place->second.answer;
  // While Patroni is stopped, the node announces where its log ends.
  if (info.timeline != 0)
    out.postgres = PostgresPlace{PostgresRole::kUnknown, info.system_id, info.timeline, info.lsn};
  // An upgrade begins with the first timeline again, so data from before it must not be compared.
  const auto replaces_it = [&](const auto& other) {
    return observed.alive(other.first) &&
           succeeds(other.second.info, info.system_id, info.timeline);
  };
  if (succeeds(observed.gossip.self(), info.system_id, info.timeline) ||
      std::ranges::any_of(observed.gossip.members(), replaces_it)) {
    out.has_database = false;
    out.postgres.reset();
  }
  return out;
}

MajorityLoss SurvivorSurvey::situation(const Now& now, const Observation& observed) const {
  const std::vector<KnownVoter> voters = known_voters(observed);
  MajorityLoss out;
  out.cluster = reported_cluster(observed);
  out.left = observed.state.left();
  out.has_leader = follows_leader(now, observed);
  const auto answers = [&](const KnownVoter& voter) {
    return counts_as_live(observed, voter.node) ||
           observed.reachable_only_through_etcd(now, voter.node);
  };
  const Shares live = shares(voters, answers);
  out.voters = live.worse().voters;
  out.needed = live.worse().majority();
  out.live = live.worse().those;
  out.majority_with = live.with.majority();
  out.majority_without = live.without.majority();
  for (const KnownVoter& voter : voters) {
    if (!answers(voter))
      out.lost.push_back(lost_voter(now, observed, voter));
    if (!voter.uncertain)
      continue;
    out.unsure = voter.name +
                 " may or may not be a voter, because a change of it was under way. The worse case "
                 "is counted";
  }
  std::ranges::sort(out.lost,
                    [](const LostVoter& a, const LostVoter& b) { return a.name < b.name; });
  out.survivors.push_back(survivor(now, observed, observed.gossip.self(), voters));
  for (const auto& [id, member] : observed.gossip.members()) {
    if (observed.alive(id))
      out.survivors.push_back(survivor(now, observed, member.info, voters));
  }
  out.cure = cure(observed, out);
  return out;
}

}  // namespace fluxpg::supervisor
