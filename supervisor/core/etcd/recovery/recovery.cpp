#include "supervisor/core/etcd/recovery/recovery.hpp"

#include <utility>

#include "supervisor/core/interface/life_cycle.hpp"
#include "supervisor/core/observation/best_copy.hpp"
#include "supervisor/core/observation/last_known_voters.hpp"
#include "supervisor/core/report/survival.hpp"

namespace fluxpg::supervisor {

namespace {
constexpr Duration kLeaderless = seconds(12);
constexpr Duration kSaveEvery = seconds(1);
constexpr Duration kRecoverAgain = minutes(5);  // after a failure
// A voter that has just returned brings a leader by then, and a survivor that was first its notice.
constexpr Duration kVerdictHolds = seconds(10);
constexpr std::int64_t kSameTimeMs = 5000;
}  // namespace

bool Recovery::joins_successor(const Observation& observed) const {
  return rejoin_.knows_successor() && !rejoin_.doing().empty() &&
         !observed.members_of_other_clusters().empty();
}

void Recovery::recover(const Now& now, const Observation& observed, const RecoverOrder& order,
                       Effects& out) {
  refused_ =
      joins_successor(observed)
          ? "Refused: another node has recovered the cluster already, and this node joins it."
          : restore_.begin(now, observed, survivors_.situation(now, observed), order, out);
  refused_at_ = now.boot;
  if (!refused_.empty())
    out.warn("an operator's `recover`: " + refused_);
}

void Recovery::survive(const Now& now, const Observation& observed, Effects& out) {
  lost_at_ = std::min(lost_at_, now.boot);
  survivors_.tick(now, observed, out);
  const EtcdCopy copy = survivors_.situation(now, observed).survivors.front().copy;
  const auto keys = survivors_.keys(now, observed);
  const Proof proof =
      keys && copy != EtcdCopy::kNone ? proof_of(now, observed, witness_, *keys) : Proof::kNone;
  etcd_rank_ = proof == Proof::kNone ? static_cast<std::uint32_t>(copy) : kRankWithProof;
  if (!observed.config.runs_patroni || observed.state.restore_order() != nullptr ||
      observed.state.absence != Absence::kNone || now.boot < tries_again_at_ ||
      joins_successor(observed))
    return may_go_on_.set(false, now.boot);

  const Survival survival = judge_survival(now, observed, proof, lost_at_);
  const auto* wait = std::get_if<SurvivalWait>(&survival);
  if (!may_go_on_.holds_for(wait == nullptr, now.boot, kVerdictHolds)) {
    wait_ = wait != nullptr ? *wait : survival_wait::Majority{};
  } else if (std::holds_alternative<GivesUpCluster>(survival)) {
    rejoin_.give_up_cluster(out);
  } else if (observed.state.is<life::Member>()) {
    tries_again_at_ = now.boot + kRecoverAgain;
    restore_.begin_unasked(now, observed, std::get<Recovers>(survival).lacks_proof, out);
  }
}

// Each change raises this node's incarnation, so the time must not follow the clocks' jitter.
void Recovery::note_remains(const Now& now, const Observation& observed) {
  const std::int64_t told = announced_ ? announced_->goes_on_at_ms : 0;
  announced_ = remains_.remains(observed);
  if (!announced_)
    return;
  announced_->etcd_rank = etcd_rank_;
  if (lost_at_ != kNever && observed.view.own())
    announced_->etcd_revision = observed.view.own()->header.revision;
  if (!wait_)
    return;
  if (const auto* node = std::get_if<survival_wait::NodeMayReturn>(&*wait_))
    announced_->awaited = node->name;
  if (const auto* timed = std::get_if<survival_wait::LongWait>(&*wait_)) {
    const std::int64_t due = unix_ms(now.wall + timed->left);
    announced_->goes_on_at_ms = std::abs(due - told) < kSameTimeMs ? told : due;
  }
}

void Recovery::remember_voters(const Now& now, const Observation& observed, Effects& out) {
  witness_.tick(now, observed);
  if (observed.host_known) {
    successor_.tick(now, observed, out);
    remains_.tick(now, observed, witness_.in_touch_at(), out);
  }
  if (!observed.state.cluster()) {
    lost_at_ = kNever;
    may_go_on_ = {};
    wait_.reset();
    note_remains(now, observed);
  }
  const bool another_record = saved_for_ != observed.view.record_revision();
  if ((now.boot < saved_at_ + kSaveEvery && !another_record) || !observed.state.cluster())
    return;
  saved_at_ = now.boot;
  saved_for_ = observed.view.record_revision();
  // With a leader there may be ballots. Then each voter must find out by itself whether the member
  // lives.
  wait_.reset();
  if (!follows_leader(now, observed) && majority_is_lost(now, observed)) {
    survive(now, observed, out);
  } else {
    lost_at_ = kNever;
    etcd_rank_ = 0;
    may_go_on_ = {};
  }
  if (follows_leader(now, observed))
    tries_again_at_ = {};
  note_remains(now, observed);
  auto voters = voters_to_remember(now, observed);
  auto learners = learners_to_remember(now, observed);
  if (!voters || (*voters == observed.state.voters() && learners == observed.state.learners()))
    return;
  out.become(remember_members(observed.state, std::move(*voters), std::move(learners)));
}

bool Recovery::tick(const Now& now, const Observation& observed,
                    const record::PatroniCluster& patroni, Effects& out) {
  restore_.tick(now, observed, out);
  if (!rejoin_.tick(now, observed, patroni, out))
    return false;
  if (observed.config.runs_patroni)
    out.push(StopPatroni{kAnotherCluster});
  return true;
}

bool Recovery::majority_is_lost(const Now& now, const Observation& observed) {
  const std::vector<KnownVoter> voters = known_voters(observed);
  const Shares live = shares(
      voters, [&](const KnownVoter& voter) { return etcd_works(now, observed, voter.node); });
  const bool leaderless =
      observed.leaderless_since != kNever && now.boot - observed.leaderless_since > kLeaderless;
  const bool majority = observed.view.own_has_leader(now) ? live.with.is_majority() : live.surely();
  return !voters.empty() && (!majority || (leaderless && observed.view.own_answers(now)));
}

void Recovery::describe_loss(const Now& now, const Observation& observed, NodeStatus& out) const {
  out.loss = survivors_.situation(now, observed);
  if (out.voters != out.loss->voters) {  // etcd may count another voter than its last list showed
    out.voters = out.loss->voters;
    out.voters_live = out.loss->live;
  }
  out.add({"majority-lost", "",
           "the majority is lost: " + std::to_string(out.voters_live) + " of " +
               std::to_string(out.voters) + " voters live, " + std::to_string(out.loss->needed) +
               " are needed: " + out.loss->cure,
           Severity::kCritical});
  out.add({"voters-uncertain", "", out.loss->unsure});
  for (const LostVoter& voter : out.loss->lost) {
    out.add({"voter-lost", voter.name,
             "lost: " + named(voter) + ", " + voter.since + ", " +
                 (voter.listed == discovery::Presence::kUnknown ? "listing unknown"
                                                                : to_text(voter.listed))});
  }
  describe_wait(now, observed, out);
}

// A node without data of the lost cluster repeats what a survivor announces.
void Recovery::describe_wait(const Now& now, const Observation& observed, NodeStatus& out) const {
  if (wait_ && needs_operator(*wait_))
    return out.add(
        {"recovery-needs-operator", "", "the recovery waits for " + report::awaited(*wait_)});
  std::string awaited = wait_ ? report::awaited(*wait_, now.wall) : "";
  bool has_proof = false;
  for (const gossip::NodeInfo* node : nodes_at_hand(observed)) {
    const gossip::Remains said = node->remains.value_or(gossip::Remains{});
    has_proof = has_proof || said.etcd_rank == kRankWithProof;
    if (awaited.empty() && said.goes_on_at_ms != 0) {
      const Duration left = wall_from_unix_ms(said.goes_on_at_ms) - now.wall;
      awaited = report::awaited(survival_wait::LongWait{std::max(left, Duration{})}, now.wall);
    } else if (awaited.empty() && !said.awaited.empty()) {
      awaited = report::awaited(survival_wait::NodeMayReturn{said.awaited});
    }
  }
  if (awaited.empty())
    return;
  std::string text = "the cluster recovers by itself, and waits for " + awaited;
  if (const auto copy = best_copy(now, observed); copy && !has_proof)
    text += ". If it must go on without a proof, " +
            report::missing_commits(copy->loss.complete_until_ms);
  out.add({"recovery-waits", "", text});
}

void Recovery::tell_problems(const Now& now, NodeStatus& out) const {
  if (successor_.wait()) {
    out.add({"may-be-replaced", out.self_name,
             "another cluster may have taken the place of this node's, so etcd stays down here. It "
             "waits for " +
                 report::awaited(*successor_.wait())});
  }
  out.add({rejoin_.needs_operator() ? Code("rejoin-needed") : Code("two-clusters"), out.self_name,
           rejoin_.problem()});
  out.add({"recovery-failed", out.self_name, restore_.problem()});
  out.add({"recovery-failed", out.self_name, refusal(now), Severity::kError, "refused"});
}

std::vector<Activity> Recovery::doing(const NodeState& state) const {
  std::vector<Activity> doing = Restore::doing(state);
  doing.insert(doing.end(), rejoin_.doing().begin(), rejoin_.doing().end());
  return doing;
}

}  // namespace fluxpg::supervisor
