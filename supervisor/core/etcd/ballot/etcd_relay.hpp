// Carries ballots and votes through etcd, if gossip brings too few votes.
//
// The remover writes its ballot to one key, and each voter that reads it writes its vote to a key
// of its own. All these keys belong to the remover's lease. The votes count like those of gossip:
// the remover checks time, nonce and signature.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "supervisor/core/etcd/ballot/collector.hpp"
#include "supervisor/core/interface/effects.hpp"

namespace fluxpg::supervisor {

// The remover's lease while this node holds it.
struct HeldLease {
  etcd::LeaseId id;
  etcd::Compare is_ours;  // true in a transaction while the remover key is as this node wrote it
};

class EtcdRelay {
 public:
  // On the remover: writes the ballot when it is due, then reads the votes until the ballot is
  // over.
  void tick(const Now& now, const Observation& observed, const std::optional<HeldLease>& lease,
            const BallotCollector& collector, Effects& out);
  // On the other voters: a new ballot in etcd. nullptr: there is none.
  const verdict::Ballot* arrived(const Observation& observed);
  // Writes the vote to etcd, if its ballot is there.
  void write_vote(const Observation& observed, const verdict::Vote& vote, Effects& out);
  void handle(const Now& now, const Observation& observed, const RelayRequest& purpose,
              const etcd::Result& result, BallotCollector& collector);
  TimePoint next_deadline() const { return next_; }
  const std::map<std::string, std::uint64_t>& counters() const { return counters_; }

 private:
  using Step = RelayRequest::Step;
  void ask(Step step, const Nonce& ballot, etcd::Call call, Effects& out);
  void took_votes(const Now& now, const Observation& observed, const etcd::RangeResult& range,
                  BallotCollector& collector);

  Nonce put_;               // the ballot that this remover wrote
  std::int64_t seen_ = 0;   // the newest vote that was read, or the revision of the ballot
  bool under_way_ = false;  // writing the ballot, or reading votes
  TimePoint not_before_{};  // the next try
  TimePoint next_ = kNever;
  std::int64_t read_ = 0;  // revision of the last ballot that this voter read
  std::map<std::string, std::uint64_t> counters_;
};

}  // namespace fluxpg::supervisor
