#include "supervisor/core/etcd/recovery/recovery.hpp"

#include <utility>

#include "supervisor/core/etcd/recovery/certainty.hpp"
#include "supervisor/core/interface/life_cycle.hpp"
#include "supervisor/core/observation/last_known_voters.hpp"

namespace fluxpg::supervisor {

namespace {
constexpr Duration kLeaderless = seconds(12);
constexpr Duration kSaveEvery = seconds(1);
}  // namespace

void Recovery::recover(const Now& now, const Observation& observed, const RecoverOrder& order,
                       Effects& out) {
  refused_ =
      rejoin_.knows_successor() && !rejoin_.doing().empty() &&
              !observed.members_of_other_clusters().empty()
          ? "Refused: another node has recovered the cluster already, and this node joins it."
          : restore_.begin(now, observed, survivors_.situation(now, observed), order, out);
  refused_at_ = now.boot;
  if (!refused_.empty())
    out.warn("an operator's `recover`: " + refused_);
}

std::string Recovery::own_doubt(const Now& now, const Observation& observed) const {
  return doubt_about_loss(now, observed,
                          {survivors_.situation(now, observed), survivors_.keys(now, observed),
                           witness_.saw_majority_end()});
}

void Recovery::remember_voters(const Now& now, const Observation& observed, Effects& out) {
  witness_.tick(now, observed);
  const bool another_record = saved_for_ != observed.view.record_revision();
  if ((now.boot < saved_at_ + kSaveEvery && !another_record) || !observed.state.cluster())
    return;
  saved_at_ = now.boot;
  saved_for_ = observed.view.record_revision();
  // With a leader there may be ballots. Then each voter must find out by itself whether the member
  // lives.
  if (!follows_leader(now, observed) && majority_is_lost(now, observed)) {
    survivors_.tick(now, observed, out);
    if (observed.state.is<life::Member>() && own_doubt(now, observed).empty()) {
      witness_ = {};  // if the restore fails, an operator looks at it
      restore_.begin_unasked(now, observed, out);
    }
  }
  auto voters = voters_to_remember(now, observed);
  auto learners = learners_to_remember(now, observed);
  if (!voters || (*voters == observed.state.voters() && learners == observed.state.learners()))
    return;
  out.become(remember_members(observed.state, std::move(*voters), std::move(learners)));
}

bool Recovery::tick(const Now& now, const Observation& observed, Effects& out) {
  restore_.tick(now, observed, out);
  if (!rejoin_.tick(now, observed, out))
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
  if (observed.state.is<life::Member>() && observed.config.runs_patroni)
    out.add({"recovery-needs-operator", "", own_doubt(now, observed)});
}

void Recovery::tell_problems(const Now& now, NodeStatus& out) const {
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
