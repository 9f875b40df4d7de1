#include "supervisor/core/observation/last_known_voters.hpp"

#include "base/search.hpp"

namespace fluxpg::supervisor {

namespace {

// This node knows its own member id, also before it has read its key in etcd.
std::vector<KnownVoter> with_our_own(std::vector<KnownVoter> voters, const Observation& observed) {
  for (KnownVoter& voter : voters) {
    if (voter.node || !observed.state.member() || voter.member != observed.state.member())
      continue;
    voter.node = observed.self();
    voter.address = observed.config.address;
  }
  return voters;
}

// The founder behind a member. The bootstrap plan names it, also before this node has read the keys
// in etcd.
const verdict::Founder* founder_at(const Observation& observed, const etcd::Member& member) {
  const verdict::FoundingPlan* const plan = observed.state.started_plan();
  const auto is_it = [&member](const verdict::Founder& founder) {
    return contains(member.peer_urls, founder.peer_url);
  };
  return plan == nullptr ? nullptr : find_where(plan->founders, is_it);
}

bool of_our_cluster(const Observation& observed) {
  return observed.view.has_list() &&
         observed.view.list().header.cluster == observed.state.cluster();
}

// The last decided change, if the member list does not show its result yet. nullptr: there is none.
const record::Change* unseen_change(const Observation& observed) {
  const auto& record = observed.view.record();
  if (!record || !of_our_cluster(observed))
    return nullptr;
  const bool unseen = record->open() || (record->outcome == record::Outcome::kDone &&
                                         !observed.view.list_follows_record());
  return unseen ? &record->change : nullptr;
}

// Marks the voter whose promotion or removal may have happened, although the member list does not
// show it.
void mark(const Observation& observed, std::vector<KnownVoter>& voters) {
  const record::Change* const change = unseen_change(observed);
  if (change == nullptr)
    return;
  KnownVoter* const seat =
      find_where(voters, [change](const KnownVoter& v) { return v.member == change->member; });
  if (change->kind == record::Kind::kRemove && seat != nullptr)
    seat->uncertain = true;
  if (change->kind != record::Kind::kPromote || seat != nullptr)
    return;
  voters.push_back(
      {change->member, change->node, change->name, observed.address_of(change->node), 0, true});
}

}  // namespace

const KnownVoter* find(const std::vector<KnownVoter>& voters, MemberId member) {
  return find_where(voters, [member](const KnownVoter& v) { return v.member == member; });
}

bool remembers(const std::vector<KnownVoter>& voters, const record::Change& change) {
  if (change.kind == record::Kind::kAddLearner || change.rule == record::Rule::kGhostLearner)
    return true;
  const KnownVoter* const seat = find(voters, change.member);
  return seat != nullptr && (seat->uncertain || change.kind == record::Kind::kPromote);
}

std::vector<KnownVoter> known_voters(const Observation& observed) {
  if (!observed.view.has_list())
    return with_our_own(observed.state.voters(), observed);
  std::vector<KnownVoter> voters;
  for (const etcd::Member& member : observed.view.list().members) {
    if (member.learner)
      continue;
    KnownVoter voter{member.id, observed.node_of(member.id), observed.name_of(member.id), "", 0};
    // Without a majority the keys cannot be read. A member id never changes its key, so the memory
    // is as good.
    const KnownVoter* before = find(observed.state.voters(), member.id);
    if (!voter.node && before != nullptr && before->node)
      voter = *before;
    voter.uncertain = false;
    const verdict::Founder* const founder = voter.node ? nullptr : founder_at(observed, member);
    if (founder != nullptr)
      voter = {member.id, founder->node, founder->name, "", 0};
    if (before != nullptr)
      voter.silent_since_ms = before->silent_since_ms;
    // If this volume is a copy, the saved address leads to the original. It stays until this node's
    // own etcd answers.
    const bool may_be_copy = voter.node == observed.self() && !observed.view.own() &&
                             before != nullptr && !before->address.empty();
    const std::string address = may_be_copy ? before->address : observed.address_of(voter.node);
    if (!address.empty())
      voter.address = address;
    voters.push_back(std::move(voter));
  }
  mark(observed, voters);
  return with_our_own(std::move(voters), observed);
}

std::optional<std::vector<KnownVoter>> voters_to_remember(const Now& now,
                                                          const Observation& observed) {
  const bool current = observed.view.list_is_current(now) && of_our_cluster(observed);
  if (!current && observed.state.voters().empty())
    return std::nullopt;
  std::vector<KnownVoter> voters = current ? known_voters(observed) : observed.state.voters();
  if (!current)
    mark(observed, voters);
  for (KnownVoter& voter : voters) {
    const gossip::MemberView* heard = observed.heard(voter.node);
    const bool gone = heard != nullptr && !observed.alive(voter.node);
    if (voter.node == observed.self() || (heard != nullptr && !gone))
      voter.silent_since_ms = 0;
    if (gone && voter.silent_since_ms == 0)
      voter.silent_since_ms = unix_ms(now.wall) - to_ms(now.boot - heard->since);
  }
  return voters;
}

const KnownLearner* known_learner(const NodeState& state, MemberId member) {
  return find_where(state.learners(),
                    [member](const KnownLearner& learner) { return learner.member == member; });
}

bool has_patroni_keys(const Observation& observed) {
  const auto& own = observed.view.own();
  const auto& config = observed.view.patroni_config();
  const KnownLearner* const before = known_learner(observed.state, observed.state.member());
  if (!observed.config.runs_patroni || (before != nullptr && before->complete))
    return true;
  return own && own->header.member == observed.state.member() && config &&
         own->header.revision >= config->mod_revision;
}

std::vector<KnownLearner> learners_to_remember(const Now& now, const Observation& observed) {
  if (!observed.view.list_is_current(now) || !of_our_cluster(observed))
    return observed.state.learners();
  std::vector<KnownLearner> learners;
  for (const etcd::Member& member : observed.view.list().members) {
    if (!member.learner)
      continue;
    const bool complete = member.id == observed.state.member() && has_patroni_keys(observed);
    learners.push_back(
        {member.id, observed.node_of(member.id), observed.name_of(member.id), complete});
  }
  return learners;
}

}  // namespace fluxpg::supervisor
