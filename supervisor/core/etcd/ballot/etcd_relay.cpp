#include "supervisor/core/etcd/ballot/etcd_relay.hpp"

#include <algorithm>

namespace fluxpg::supervisor {

namespace {
constexpr Duration kReadVotesEvery = milliseconds(400);
constexpr Duration kTryAgain = milliseconds(500);
constexpr std::int64_t kMostVotes = 64;
}  // namespace

void EtcdRelay::ask(Step step, const Nonce& ballot, etcd::Call call, Effects& out) {
  out.ask_own(RelayRequest{step, ballot}, std::move(call), seconds(2));
}

void EtcdRelay::tick(const Now& now, const Observation& observed,
                     const std::optional<HeldLease>& lease, const BallotCollector& collector,
                     Effects& out) {
  next_ = kNever;
  if (under_way_ || !collector.busy() || !lease)
    return;
  const verdict::Ballot& ballot = collector.certificate().ballot;
  const std::string& app = observed.config.app;
  const bool there = put_ == ballot.id;
  const TimePoint due =
      there ? not_before_ : std::max(not_before_, collector.tries_etcd_at(observed));
  if (now.boot < due) {
    next_ = due;
    return;
  }
  under_way_ = true;
  if (there)
    return ask(Step::kReadVotes, ballot.id,
               etcd::Range{record::votes_prefix(app), true, false, kMostVotes, false}, out);
  // Only the remover asks, and its ballot goes with its key.
  ask(Step::kPutBallot, ballot.id,
      etcd::Txn{{lease->is_ours},
                {etcd::Put{record::referendum_key(app), record::to_json(ballot), lease->id}}},
      out);
}

const verdict::Ballot* EtcdRelay::arrived(const Observation& observed) {
  if (std::exchange(read_, observed.view.referendum_revision()) ==
      observed.view.referendum_revision())
    return nullptr;
  const auto& ballot = observed.view.referendum();
  return ballot && ballot->opener != observed.self() ? &*ballot : nullptr;
}

void EtcdRelay::write_vote(const Observation& observed, const verdict::Vote& vote, Effects& out) {
  const auto& ballot = observed.view.referendum();
  if (!ballot || ballot->id != vote.ballot || ballot->opener == observed.self())
    return;
  const std::string& app = observed.config.app;
  const etcd::Compare is_open{etcd::Compare::What::kModRevision, record::referendum_key(app),
                              observed.view.referendum_revision()};
  const etcd::Put put{record::vote_key(app, vote.voter), record::to_json(vote),
                      observed.view.referendum_lease()};
  ask(Step::kPutVote, vote.ballot, etcd::Txn{{is_open}, {put}}, out);
}

void EtcdRelay::handle(const Now& now, const Observation& observed, const RelayRequest& purpose,
                       const etcd::Result& result, BallotCollector& collector) {
  switch (purpose.step) {
    case Step::kPutBallot: {
      under_way_ = false;
      not_before_ = now.boot + kTryAgain;
      const auto* txn = result ? std::get_if<etcd::TxnResult>(&*result) : nullptr;
      if (txn == nullptr || !txn->succeeded)
        return;
      put_ = purpose.ballot;
      seen_ = txn->header.revision;
      ++counters_["verdict.ballots_by_etcd"];
      return;
    }
    case Step::kReadVotes:
      under_way_ = false;
      not_before_ = now.boot + kReadVotesEvery;
      if (const auto* range = result ? std::get_if<etcd::RangeResult>(&*result) : nullptr)
        took_votes(now, observed, *range, collector);
      return;
    case Step::kPutVote:
      if (const auto* txn = result ? std::get_if<etcd::TxnResult>(&*result) : nullptr;
          txn != nullptr && txn->succeeded) {
        ++counters_["verdict.votes_left_in_etcd"];
      }
      return;
  }
}

// Votes of an earlier revision answer earlier ballots. A vote that cannot be read is counted and
// dropped.
void EtcdRelay::took_votes(const Now& now, const Observation& observed,
                           const etcd::RangeResult& range, BallotCollector& collector) {
  std::int64_t newest = seen_;
  for (const etcd::KeyValue& kv : range.kvs) {
    if (kv.mod_revision <= seen_)
      continue;
    newest = std::max(newest, kv.mod_revision);
    if (const auto vote = record::vote_from_json(kv.value)) {
      ++counters_["verdict.votes_by_etcd"];
      collector.take(now, observed, *vote);
    } else {
      ++counters_["verdict.malformed_votes"];
    }
  }
  seen_ = newest;
}

}  // namespace fluxpg::supervisor
