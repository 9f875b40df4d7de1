// Replaces a dead primary within seconds, without losing an acknowledged commit.
//
// Each synchronous standby decides for itself, and all of them must agree:
// 1. Ask: gossip suspects the primary's daemon. The standby asks the primary's etcd and Patroni.
//    Any answer ends the attempt.
// 2. Fence: PostgreSQL on this node receives nothing more from the primary (see fenced()).
// 3. Promise: the standby writes to etcd that it is fenced.
// 4. Hand over: once all have promised, one of them deletes Patroni's leader key. Patroni elects
//    the next primary.
// 5. The fence ends when the old primary is a standby, or still leads and answers again.
//
// If anything is missing, nothing is deleted, and Patroni waits for its leader key to expire.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"
#include "supervisor/core/record/patroni_cluster.hpp"

namespace fluxpg::supervisor {

class Failover {
 public:
  void tick(const Now& now, const Observation& observed, Effects& out);
  // Call this after the fence was written to /etc/hosts. A WAL receiver that starts later then
  // cannot reach the primary.
  void end_wal_receiver(Effects& out);
  void handle(const Now& now, const Observation& observed, const Purpose& purpose, const etcd::Result& result, Effects& out);
  void handle(const Now& now, const PostgresReplied& reply);
  void handle(const Now& now, const WalReceiverEnded& ended, Effects& out);
  TimePoint next_deadline() const { return busy_ ? kNever : read_at_; }

  // True once this node knows its promises from before its last restart. PostgreSQL may learn the
  // addresses of the others only then.
  bool ready() const { return ready_; }
  // Every node writes the names of the nodes into /etc/hosts. Older versions of fluxpg don't.
  bool all_use_names() const;
  // True if Patroni's leader key names this node.
  bool holds_leader_key(const Observation& observed) const { return cluster_ && cluster_->primary == observed.config.name; }
  // PostgreSQL on this node must not reach these nodes.
  const std::set<std::string>& fenced() const { return fenced_; }
  // Why the next failover waits for Patroni's leader key to expire; empty: it does not.
  std::string obstacle(const Now& now, const Observation& observed) const;
  std::string problem(const Observation& observed) const;
  // Live nodes whose PostgreSQL does not confirm commits yet. It takes some seconds after a start.
  std::vector<std::string> nodes_that_confirm_nothing(const Observation& observed) const;

 private:
  enum class Step : std::uint32_t { kCluster, kPromises, kPrimarysEtcd, kPromise, kEndFence, kWake, kHandOver };
  struct Written {
    record::Promise promise;
    std::int64_t revision = 0;
  };
  void ask(const Observation& observed, Step step, etcd::Call call, Effects& out);
  void take(const Now& now, const Observation& observed, const etcd::RangeResult& range, Step step, Effects& out);
  void done(const Now& now, Step step, Effects& out);
  void watch_primary(const Now& now, const Observation& observed, Effects& out);
  bool primary_answers(const Now& now, const Observation& observed) const;
  bool primary_is_dead(const Now& now) const;
  bool may_end_fence(const Now& now, const Observation& observed, const std::string& node) const;
  void decide(const Now& now, const Observation& observed, Effects& out);
  void write(const Now& now, const Observation& observed, Step step, std::int64_t leader_revision, Effects& out);
  void hand_over(const Now& now, const Observation& observed, Effects& out);
  Written promise_of(const std::string& standby) const;
  bool has_promised(const std::string& standby) const;
  std::vector<etcd::Compare> unchanged(const Observation& observed) const;

  bool busy_ = false;  // waits for etcd or for the end of the WAL receiver
  bool ready_ = false;
  TimePoint read_at_{};
  std::optional<record::PatroniCluster> cluster_;
  TimePoint primary_since_{};                // when this node first saw the current revision of the leader key
  std::map<std::string, Written> promises_;  // key: name of the standby

  // Questions to a primary that gossip suspects.
  TimePoint silent_since_ = kNever;
  TimePoint asked_at_ = kNever;
  TimePoint answered_at_ = kNever;
  bool etcd_is_silent_ = false;
  bool patroni_is_silent_ = false;
  RequestId patroni_asked_;

  std::set<std::string> fenced_;
  std::string fencing_;       // the node that is being fenced
  std::string end_fence_of_;  // the node whose fence is being ended
  bool end_wal_receiver_ = false;
  TimePoint fence_again_{};
  TimePoint agreed_since_ = kNever;  // since when all standbys have promised
  TimePoint woken_at_ = kNever;
};

}  // namespace fluxpg::supervisor
