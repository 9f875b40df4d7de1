#include "supervisor/core/etcd/recovery/successor_doubt.hpp"

#include <algorithm>

#include "supervisor/core/observation/best_copy.hpp"
#include "supervisor/core/observation/last_known_voters.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kVotersAnswerWithin = seconds(3);
constexpr Duration kStopEtcdEvery = seconds(5);
// A row of a dead host expires sooner. One that stays silent for longer is no reason to wait.
constexpr Duration kLongestRow = minutes(180);

bool could_be_replaced(const Observation& observed) {
  const AgentConfig& config = observed.config;
  return observed.state.cluster() && observed.state.restore_order() == nullptr &&
         !config.listing.from_nodes && config.automatic_recovery && !config.shadow;
}

void note(const Observation& observed, Absence absence, Effects& out) {
  if (observed.state.absence == absence)
    return;
  NodeState next = observed.state;
  next.absence = absence;
  out.become(std::move(next));
}

// True if Flux lists only nodes that this one does not hear, through gossip or as its own voters.
bool is_cut_off_from_list(const Now& now, const Observation& observed) {
  const auto is_listed = [&](const gossip::NodeInfo* node) {
    return observed.listing.presence(now, node->address) != discovery::Presence::kUnlisted;
  };
  // A voter without a leader may hear nobody, although it answers. It would then go on alone.
  const auto is_listed_and_answers = [&](const KnownVoter& voter) {
    return observed.reachable_only_through_etcd(now, voter.node) &&
           observed.liveness.last_answer_named_leader(voter.node) &&
           observed.presence(now, voter.node) != discovery::Presence::kUnlisted;
  };
  return !is_listed(&observed.gossip.self()) &&
         std::ranges::none_of(nodes_at_hand(observed), is_listed) &&
         std::ranges::none_of(known_voters(observed), is_listed_and_answers) &&
         !silent_rows(now, observed).empty();
}

std::vector<KnownVoter> silent_voters_of(const Now& now, const Observation& observed) {
  std::vector<KnownVoter> voters = known_voters(observed);
  std::erase_if(voters,
                [&](const KnownVoter& voter) { return is_heard(now, observed, voter.node); });
  return voters;
}

}  // namespace

// A new row appears only after its container has started, so the first answers tell.
void SuccessorDoubt::take(const Observation& observed, const discovery::Answer& answer) {
  const auto* good = std::get_if<discovery::Good>(&answer);
  if (good == nullptr)
    return;
  const auto is_unknown = [&observed](const discovery::Row& row) {
    return is_stranger(observed, row.address);
  };
  const bool is_listed =
      std::ranges::count(good->rows, observed.config.address, &discovery::Row::address) > 0;
  const bool had_changed = std::exchange(has_answer_, true) && list_has_changed_;
  list_has_changed_ = had_changed || !is_listed || std::ranges::any_of(good->rows, is_unknown);
}

void SuccessorDoubt::begin(const Now& now, const Observation& observed, Effects& out) {
  const Duration long_enough = gone_after(observed.config);
  const TimePoint before = std::exchange(ticked_at_, now.boot);
  // An etcd that has outlasted its daemon has been heard.
  bool was_down = before == kNever && observed.config.was_down_for >= long_enough &&
                  !observed.host.etcd.is_up();
  // Voters that were all suspended together have not replaced each other.
  if (before != kNever && now.boot - before >= long_enough)
    woke_at_ = now.boot;
  if (woke_at_ != kNever && now.boot - woke_at_ >= kVotersAnswerWithin) {
    was_down = std::ranges::any_of(known_voters(observed), [&](const KnownVoter& voter) {
      const gossip::MemberView* heard = observed.heard(voter.node);
      return heard != nullptr && last_heard(*heard) < woke_at_;
    });
    woke_at_ = kNever;
  }
  if (was_down && observed.state.absence == Absence::kNone) {
    has_answer_ = has_answer_ && before == kNever;
    note(observed, Absence::kWasDown, out);
  }
  if (observed.state.absence == Absence::kWasDown && has_answer_ && list_has_changed_)
    note(observed, Absence::kWasUnlisted, out);
  // A new row gets the time to answer.
  const Duration patience = observed.config.listing.absence_window;
  if (cut_off_.holds_for(is_cut_off_from_list(now, observed), now.boot, patience))
    note(observed, Absence::kWasUnlisted, out);
}

// A successor is listed. If it has just lost its rows, it needs some minutes to stop.
std::optional<SurvivalWait> SuccessorDoubt::wait_for_silent(const Now& now,
                                                            const Observation& observed) const {
  if (doubts_.length(now.boot) >= kLongestRow && !cut_off_.holds())
    return std::nullopt;
  if (const auto rows = silent_rows(now, observed); !rows.empty())
    return survival_wait::NodeMayReturn{rows.front()};
  for (const KnownVoter& voter : silent_voters_of(now, observed)) {
    const auto its = gone(now, observed, {voter.node, voter.name, voter.address});
    if (!its || (!its->is_certain && now.boot - its->since < gone_after(observed.config)))
      return survival_wait::NodeMayReturn{voter.name};
  }
  return std::nullopt;
}

std::optional<SurvivalWait> SuccessorDoubt::judge(const Now& now,
                                                  const Observation& observed) const {
  const auto leads_our_cluster = [&observed](const gossip::NodeInfo* node) {
    return node->id != observed.self() && node->cluster == observed.state.cluster() &&
           node->postgres_role == to_text(PostgresRole::kPrimary) &&
           observed.heard(node->id)->last_answer != TimePoint{};
  };
  // Two nodes that wake up together must not believe each other.
  const bool was_restarted = observed.host.etcd.is_down();
  if (was_restarted && !cut_off_.holds() &&
      std::ranges::any_of(nodes_at_hand(observed), leads_our_cluster))
    return std::nullopt;
  if (auto other = wait_for_other_cluster(observed))
    return other;
  // An outage of the API alone stops nothing for long.
  if (!has_answer_ && doubts_.length(now.boot) < observed.config.listing.absence_window)
    return survival_wait::List{};
  const bool all_answer =
      silent_rows(now, observed).empty() && silent_voters_of(now, observed).empty();
  if (observed.state.absence == Absence::kWasUnlisted) {
    if (auto silent = wait_for_silent(now, observed))
      return silent;
  } else if (all_answer && has_answer_) {
    return std::nullopt;
  }
  return wait_for_claim(now, observed);
}

void SuccessorDoubt::tick(const Now& now, const Observation& observed, Effects& out) {
  wait_.reset();
  if (!could_be_replaced(observed)) {
    ticked_at_ = now.boot;
    doubts_ = {};
    return note(observed, Absence::kNone, out);
  }
  begin(now, observed, out);
  doubts_.set(observed.state.absence != Absence::kNone, now.boot);
  if (!doubts_.holds())
    return;

  wait_ = judge(now, observed);
  if (wait_ && observed.host.etcd.is_up() && now.boot >= stop_at_) {
    stop_at_ = now.boot + kStopEtcdEvery;
    const char* why = "another cluster may have taken the place of this one";
    out.push(StopEtcd{why});
    if (observed.config.runs_patroni)
      out.push(StopPatroni{why});
  }
  if (wait_)
    return;
  // A voter that is gone now may have gone on meanwhile.
  NodeState next = observed.state;
  if (next.absence == Absence::kWasUnlisted && !observed.cluster_has_primary() &&
      !silent_voters_of(now, observed).empty())
    next.has_untold_loss = true;
  next.absence = Absence::kNone;
  out.become(std::move(next));
}

}  // namespace fluxpg::supervisor
