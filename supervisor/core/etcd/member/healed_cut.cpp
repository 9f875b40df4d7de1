#include "supervisor/core/etcd/member/healed_cut.hpp"

namespace fluxpg::supervisor {

namespace {
constexpr Duration kTimeToElect = seconds(3);
constexpr Duration kAskVotersEvery = seconds(2);
constexpr Duration kReachLasts = seconds(5);
}  // namespace

void HealedCut::forget_outage() {
  leaderless_since_ = kNever;
  reached_since_ = kNever;
  was_cut_ = false;
}

bool HealedCut::needs_restart(const Now& now, const Observation& observed, Effects& out) {
  const EtcdView& view = observed.view;
  const bool ports_are_closed = observed.standing(observed.self()) == Standing::kUnreachable;
  if (!ports_are_closed)
    has_restarted_behind_closed_ports_ = false;
  // Without a leader, reads time out, and the own etcd is asked only every few seconds.
  const bool runs = observed.host.etcd.state == Process::State::kRunning && view.own() &&
                    now.boot - view.own_at() < 2 * kReachLasts;
  if (!runs || view.own_has_leader(now) || !view.has_list() || !observed.state.is<life::Member>()) {
    forget_outage();
    return false;
  }
  if (leaderless_since_ == kNever) {
    leaderless_since_ = now.boot;
    ask_at_ = now.boot + kTimeToElect;
  }
  const bool asks = now.boot >= ask_at_;
  if (asks)
    ask_at_ = now.boot + kAskVotersEvery;
  const verdict::Electorate electorate = view.electorate();
  std::size_t reached = 0;
  for (const MemberId voter : electorate.voters) {
    const NodeId node = observed.node_of(voter);
    const TimePoint answered = observed.liveness.last_answer(node);
    const bool own = voter == observed.state.member();
    if (own || (answered > leaderless_since_ && now.boot - answered < kReachLasts))
      ++reached;
    if (own || !asks)
      continue;
    if (auto etcd = observed.etcd_of(voter, node))
      out.ask(SilentVoterStatus{}, std::move(*etcd), etcd::GetStatus{}, kAskVotersEvery);
  }
  if (reached < electorate.majority()) {
    was_cut_ = was_cut_ || now.boot - leaderless_since_ >= kTimeToElect + kReachLasts;
    reached_since_ = kNever;
    return false;
  }
  if (ports_are_closed && !has_restarted_behind_closed_ports_)
    was_cut_ = true;
  if (reached_since_ == kNever)
    reached_since_ = now.boot;
  if (now.boot - reached_since_ < kTimeToElect || !was_cut_)
    return false;
  forget_outage();
  has_restarted_behind_closed_ports_ = ports_are_closed;
  return true;
}

}  // namespace fluxpg::supervisor
