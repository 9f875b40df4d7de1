// Replaces a dead or sick primary within seconds, without losing an acknowledged commit.
//
// Each synchronous standby decides for itself:
// 1. Ask: gossip suspects the primary's daemon. The standby asks the primary's etcd and Patroni.
//    Any answer ends the attempt. A report that the primary is sick needs no such question.
// 2. Fence: PostgreSQL on this node receives nothing more from the primary (see fenced()).
// 3. Promise: the standby writes to etcd that it is fenced.
// 4. Hand over: once enough have promised, one of them deletes Patroni's leader key. Patroni elects
//    the next primary.
// 5. The fence ends when the old primary is a standby, still leads and answers again, or has
//    departed.
//
// No acknowledged commit is lost, even if the primary lives. A commit needs the confirmation of
// standbys, and after step 4 too few unfenced ones are left to give it. What they confirmed before
// is on their disks, and Patroni's election counts it. So a wrong suspicion costs only a failover.
//
// If anything is missing, nothing is deleted, and Patroni waits for its leader key to expire.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"
#include "supervisor/core/postgres/failover/circle_brake.hpp"
#include "supervisor/core/postgres/failover/departures.hpp"
#include "supervisor/core/postgres/failover/failover_keys.hpp"
#include "supervisor/core/postgres/failover/hosts_file.hpp"
#include "supervisor/core/postgres/failover/phase.hpp"
#include "supervisor/core/postgres/failover/primary_watch.hpp"
#include "supervisor/core/postgres/failover/stopwatch.hpp"

namespace fluxpg::supervisor {

class Failover {
 public:
  // Also keeps /etc/hosts up to date, because the fences are in that file.
  void tick(const Now& now, const Observation& observed, Effects& out);
  void handle(FailoverStep step, const EtcdReply& reply, Effects& out);
  void handle(PrimaryStatus, const EtcdReply& reply) { watch_.handle(reply.now, reply.result); }
  void handle(const Now& now, const PostgresReplied& reply) { watch_.handle(now, reply); }
  void handle(const Now& now, const WalReceiverEnded& ended, Effects& out);
  bool handle(const Now& now, const PrimarySick& sick) { return watch_.handle(now, sick); }
  // Call it before tick(). `streams`: PostgreSQL on this node receives WAL.
  void note_streaming(bool streams) { streams_ = streams; }
  // Call it before tick(), with what the clients' route needs of the leader key.
  void note_route(const Now& now, LeaderWatch watch);
  void clean_up(const Now& now, const Observation& observed, bool is_remover, Effects& out) {
    departures_.tick(now, observed, keys_, is_remover, out);
  }
  const Departures& departures() const { return departures_; }
  TimePoint next_deadline() const { return waits() ? kNever : read_at_; }

  // True once this node knows its promises from before its last restart. PostgreSQL may learn the
  // addresses of the others only then.
  bool ready() const { return !phase::is<phase::Starting>(phase_); }
  const FailoverKeys& keys() const { return keys_; }
  // True if Patroni's leader key names this node.
  bool holds_leader_key(const Observation& observed) const {
    return primary() == observed.config.name;
  }
  // PostgreSQL on this node must not reach these nodes.
  const std::set<std::string>& fenced() const { return fenced_; }
  // Why the next failover waits for Patroni's leader key to expire.
  std::optional<FailoverObstacle> obstacle(const Observation& observed) const;
  // nullopt: the primary is not sick, or it is being replaced.
  std::optional<FailoverObstacle> why_sick_primary_stays(const Now& now,
                                                         const Observation& observed) const;

 private:
  using Step = FailoverStep;
  const std::string& primary() const { return keys_.cluster().primary; }
  // True while an answer of etcd or the end of the WAL receiver is due. Nothing is read or decided
  // meanwhile.
  bool waits() const { return asked_ || phase::is<phase::Fencing>(phase_); }
  bool doubts() const { return watch_.suspects() || sickness_; }
  std::string verdict() const {
    return "the primary " + primary() + (sickness_ ? " is sick" : " is dead");
  }
  std::optional<Sickness> sickness(const Now& now, const Observation& observed) const;
  bool is_synchronous_standby(const Observation& observed) const;
  bool can_be_fenced() const;
  std::optional<FailoverObstacle> obstacle_if_sick(const Now& now,
                                                   const Observation& observed) const;
  Duration pause_between_reads(const Now& now) const;
  void read(const Now& now, const Observation& observed, Step step, Effects& out);
  void judge(const Now& now, const Observation& observed, Effects& out);
  void record_times(const Observation& observed, Effects& out);
  void ask(const Observation& observed, Step step, etcd::Call call, Effects& out);
  void took_keys(Step step, const EtcdReply& reply, const etcd::RangeResult& range, Effects& out);
  void wrote(Step step, Effects& out);
  void look(const Now& now, const Observation& observed, Effects& out);
  void decide(const Now& now, const Observation& observed, Effects& out);
  void renew(const Now& now, const Observation& observed, Effects& out);
  void fence(const Now& now, const Observation& observed, Effects& out);
  void promise(const Now& now, const Observation& observed, Effects& out);
  void hand_over(const Now& now, const Observation& observed, Effects& out);
  bool may_end_fence(const Now& now, const Observation& observed, const std::string& node) const;
  void end_fence(const Now& now, const Observation& observed, const std::string& node,
                 Effects& out);
  record::Promise own_key(const Now& now, std::int64_t leader_revision) const;

  phase::Phase phase_;            // changed by the functions of phase.hpp only
  std::set<std::string> fenced_;  // a fence outlives its attempt
  FailoverKeys keys_;
  PrimaryWatch watch_;
  std::optional<Sickness> sickness_;  // set only while this standby may act on it
  CircleBrake brake_;
  FailoverStopwatch stopwatch_;
  HostsFile hosts_;
  Departures departures_;
  bool streams_ = false;
  LeaderWatch leader_watch_ = LeaderWatch::kCalm;
  std::optional<Step> asked_;  // the one open request to etcd
  bool may_be_stale_ = false;  // the last read asked no majority
  TimePoint read_at_{};        // the next read of the keys
  TimePoint hurry_until_{};    // reads are frequent until then, and may be stale
  TimePoint fence_again_{};    // after a fence has failed
};

}  // namespace fluxpg::supervisor
