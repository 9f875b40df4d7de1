// Invariants that need more than etcd's log: what each node knew, and how long nodes were silent or
// unlisted.
#include <algorithm>
#include <ranges>
#include <utility>

#include "simulation/sim/invariants.hpp"

namespace fluxpg::simulation {

using etcd_model::MembershipChange;

namespace {

// A node's knowledge may be this old, because polls, gossip and answers take time.
constexpr Duration kSlack = seconds(3);
constexpr Duration kRecently = seconds(8);  // longer than any ballot
// Shorter than the time for which a node abstains after a stop.
constexpr Duration kUnwell = seconds(4);
// By then, a node knows of a new cluster if it reaches one.
constexpr Duration kFoundingIsHeard = seconds(10);
constexpr Duration kHeardWithin = seconds(1);  // a shorter connection may not be noticed
constexpr std::size_t kBallotsKept = 200;

bool has_data_of_a_voter(const Simulation& sim) {
  return std::ranges::any_of(std::views::iota(0UZ, sim.hosts()),
                             [&](std::size_t host) { return sim.is_voter(host); });
}

}  // namespace

std::optional<verdict::Vote> vote_left(const supervisor::AskEtcd& ask, const std::string& app) {
  const auto* txn = std::get_if<etcd::Txn>(&ask.call);
  if (txn == nullptr)
    return std::nullopt;
  for (const etcd::Write& write : txn->writes) {
    const auto* put = std::get_if<etcd::Put>(&write);
    if (put == nullptr || put->key.rfind(record::votes_prefix(app), 0) != 0)
      continue;
    if (auto vote = record::vote_from_json(put->value))
      return std::move(*vote);
  }
  return std::nullopt;
}

Invariants::Observed& Invariants::observed(std::size_t host) {
  if (observed_.empty())
    observed_.resize(seen_.hosts());
  Observed& seen = observed_[host];
  if (seen.life == seen_.host(host).life)
    return seen;
  seen.life = seen_.host(host).life;
  seen.ballots.clear();
  seen.voted.clear();
  seen.etcd_answered.clear();
  seen.disturbed_at = TimePoint{};
  return seen;
}

void Invariants::disturbed(std::size_t host) {
  observed(host).disturbed_at = seen_.now();
}

void Invariants::saw(std::size_t host, const supervisor::Input& input) {
  if (const auto* message = std::get_if<supervisor::MessageReceived>(&input)) {
    const auto* ballot = std::get_if<verdict::Ballot>(&message->message);
    if (ballot != nullptr)
      saw_ballot(host, *ballot);
  } else if (const auto* word = std::get_if<supervisor::OperatorCommand>(&input)) {
    Observed& seen = observed(host);
    if (word->what == supervisor::OperatorCommand::What::kLeave)
      seen.leaves = true;
    if (word->what != supervisor::OperatorCommand::What::kCancelLeave || !seen.leaves)
      return;
    seen.leaves = false;
    seen.stays_since = seen_.now();
  } else if (const auto* reply = std::get_if<supervisor::EtcdReplied>(&input)) {
    if (const auto* range =
            reply->result ? std::get_if<etcd::RangeResult>(&*reply->result) : nullptr)
      saw_keys(host, *range);
    const auto* status = reply->result ? std::get_if<etcd::Status>(&*reply->result) : nullptr;
    if (status == nullptr)
      return;
    observed(host).etcd_answered[status->header.member] = seen_.now();
    // The regular check could miss this etcd, because it may run only briefly.
    if (const auto where = seen_.etcd().host_of(status->header.cluster, status->header.member))
      observed(*where).etcd_up = seen_.now();
  }
}

void Invariants::saw_ballot(std::size_t host, const verdict::Ballot& ballot) {
  if (ballot.is_voluntary())
    return;
  Observed& seen = observed(host);
  if (seen.ballots.size() >= kBallotsKept)
    seen.ballots.clear();
  seen.ballots.try_emplace(ballot.id, seen_.now(), ballot.victim.member);
}

void Invariants::saw_keys(std::size_t host, const etcd::RangeResult& range) {
  for (const etcd::KeyValue& kv : range.kvs) {
    if (kv.key != record::referendum_key(app_))
      continue;
    if (const auto ballot = record::ballot_from_json(kv.value))
      saw_ballot(host, *ballot);
  }
}

// True if the node's operator has ordered a leave. A cancelled leave still counts for `lag`,
// because other nodes may not know yet that it was cancelled.
bool Invariants::wants_to_leave(std::size_t host, Duration lag) {
  const Observed& seen = observed(host);
  // An older copy of its disk can bring back a cancelled leave.
  if (seen_.host(host).persistent.leave || seen.leaves)
    return true;
  if (seen.stays_since == kNever || seen_.now() - seen.stays_since >= lag)
    return false;
  sim_.excuse("leave-just-cancelled");
  return true;
}

void Invariants::saw_signed(std::size_t host, const supervisor::Actions& actions) {
  for (const supervisor::Action& action : actions) {
    if (const auto* send = std::get_if<supervisor::Send>(&action)) {
      if (const auto* vote = std::get_if<verdict::Vote>(&send->message))
        check_vote(host, *vote);
    } else if (const auto* ask = std::get_if<supervisor::AskEtcd>(&action)) {
      if (const auto vote = vote_left(*ask, app_))
        check_vote(host, *vote);
    }
  }
}

void Invariants::saw(std::size_t host, const supervisor::Action& action) {
  if (const auto* ask = std::get_if<supervisor::AskEtcd>(&action)) {
    if (const auto* removal = std::get_if<etcd::RemoveMember>(&ask->call))
      check_call(host, removal->id);
  } else if (const auto* send = std::get_if<supervisor::Send>(&action)) {
    const auto* news = std::get_if<gossip::Sync>(&send->message);
    const auto announces = [news](supervisor::Standing standing) {
      return news != nullptr && std::ranges::any_of(news->members, [&](const gossip::Rumor& rumor) {
               return rumor.id == news->from && rumor.info &&
                      supervisor::standing_of(*rumor.info) == standing;
             });
    };
    if (announces(supervisor::Standing::kSurplus))
      sim_.host(host).was_surplus = true;
    if (announces(supervisor::Standing::kUnreachable))
      sim_.host(host).was_unreachable = true;
  } else if (std::holds_alternative<supervisor::RunPatroni>(action)) {
    if (seen_.cluster() == nullptr)
      sim_.violate("patroni-after-founding",
                   seen_.host(host).name + " runs Patroni before the bootstrap is committed");
  } else if (std::holds_alternative<supervisor::RestoreEtcd>(action)) {
    const auto identity = seen_.etcd().identity(host);
    if (identity && seen_.etcd().can_commit(seen_.etcd().clusters().at(identity->first))) {
      sim_.violate("no-recovery-beside-a-majority",
                   seen_.host(host).name + " is recovered although the majority works");
    }
  } else if (const auto* aside = std::get_if<supervisor::ArchiveEtcdData>(&action)) {
    using Why = supervisor::ArchiveEtcdData::Why;
    const auto identity = seen_.etcd().identity(host);
    if (aside->why == Why::kClusterGivenUp && identity) {
      // Without the data of any voter, the cluster can never commit again. A learner's may be
      // empty.
      if (seen_.is_member(host) && !has_data_of_a_voter(seen_))
        sim_.give_up_cluster();
      const bool given_up = seen_.given_up().count(identity->first) > 0;
      if (!given_up || seen_.etcd().can_commit(seen_.etcd().clusters().at(identity->first))) {
        sim_.violate(
            "set-aside-only-if-removed",
            seen_.host(host).name + ": its cluster was not replaced, or its majority still works");
      }
    }
    const auto* cluster = seen_.cluster();
    if (aside->why == Why::kFoundingPlanGivenUp && identity && cluster != nullptr &&
        identity->first == cluster->id) {
      const bool counted_on =
          cluster->find(identity->second) != nullptr && seen_.etcd().can_commit(*cluster);
      if (counted_on && seen_.now() - founded_at_ > kFoundingIsHeard) {
        sim_.violate("set-aside-only-if-removed",
                     seen_.host(host).name + ": its plan was committed, and its cluster works");
      } else if (counted_on) {
        sim_.excuse("founding-not-heard");
      }
    }
    if (aside->why != Why::kRemovedFromCluster || !identity)
      return;
    if (seen_.etcd().clusters().at(identity->first).find(identity->second) != nullptr) {
      sim_.violate("set-aside-only-if-removed", seen_.host(host).name + " is still a member");
    }
  }
}

void Invariants::check_vote(std::size_t host, const verdict::Vote& vote) {
  Observed& seen = observed(host);
  const auto ballot = seen.ballots.find(vote.ballot);
  if (vote.choice != verdict::Choice::kAgree || ballot == seen.ballots.end() ||
      !seen.voted.insert(vote.ballot).second)
    return;
  const auto& [arrived, victim] = ballot->second;
  const auto answered = seen.etcd_answered.find(victim);
  // A node that does not know its own member id yet ignores a ballot until it arrives again. Then
  // it asks for `evidence_wait`.
  const TimePoint asked = std::max(arrived, seen_.now() - seen_.options().rules.evidence_wait);
  if (answered != seen.etcd_answered.end() && answered->second > asked) {
    sim_.violate("honest-vote", seen_.host(host).name + " votes dead about " + to_text(victim) +
                                    " although its etcd answered " +
                                    std::to_string(to_ms(seen_.now() - answered->second)) +
                                    " ms ago, the ballot came " +
                                    std::to_string(to_ms(seen_.now() - arrived)) + " ms ago");
  } else if (answered != seen.etcd_answered.end() && answered->second > arrived) {
    sim_.excuse("answer-before-question");
  }
  if (seen.disturbed_at != TimePoint{} && seen_.now() - seen.disturbed_at < kUnwell) {
    sim_.violate("honest-vote",
                 seen_.host(host).name + " votes dead although it was just stopped itself");
  }
}

void Invariants::check_call(std::size_t host, MemberId victim) {
  const etcd_model::Cluster* cluster = seen_.cluster();
  if (cluster == nullptr)
    return;
  const etcd::Member* member = cluster->find(victim);
  if (member == nullptr || member->learner)
    return;
  called_at_ = seen_.now();
  if (seen_.host(host).shadow)
    sim_.violate("shadow-touches-nothing", seen_.host(host).name + " removes " + member->name);
  const auto where = seen_.etcd().host_of(cluster->id, victim);
  if (where && record_ && record_->open() && record_->change.rule == record::Rule::kLeave) {
    if (wants_to_leave(*where, kSlack))
      return;
    if (!seen_.network().is_good(host, *where))
      return sim_.excuse("leave-just-cancelled");
    return sim_.violate("leaves-on-its-own-wish",
                        member->name + " does not leave, but is being removed as a leaving node");
  }
  // check_certificate() looks for its signed consent.
  if (record_ && record_->open() && record_->change.rule == record::Rule::kStepDown)
    return;
  if (!where || !well_now(*where))
    return;
  if (!seen_.network().is_good(host, *where))
    return sim_.excuse("cut-from-remover");
  const TimePoint well_since = seen_.host(*where).well_since;
  if (well_since == kNever || seen_.now() - well_since < kRecently)
    return sim_.excuse("member-just-returned");
  sim_.violate("nobody-alive-is-called", member->name + " works");
}

// The remover counts from the time at which it lost the connection to the member.
Duration Invariants::cut_for(std::size_t host, std::size_t remover) {
  const auto& cuts = observed(host).cuts;
  const auto cut = cuts.find(remover);
  if (cut == cuts.end())
    return {};
  const TimePoint until = std::min(cut->second.until, seen_.now());
  return seen_.now() - until < kRecently ? until - cut->second.since : Duration{};
}

// Checks that evictions are not paused, and that the member was silent for long enough. A member
// without a disk cannot return, so its removal needs no wait.
void Invariants::check_decision(const record::Record& record) {
  note_pause();  // what it notes may be a second late
  if (pause_ != 0 && seen_.now() - paused_since_ > seconds(15)) {
    sim_.violate("paused-evicts-nobody", "decided: " + record.command);
  } else if (pause_ != 0) {
    sim_.excuse("pause-just-set");
  }
  const auto host = seen_.etcd().host_of(seen_.cluster()->id, record.change.member);
  if (host && !record.change.is_voluntary())
    check_patience(*host, record);
}

void Invariants::check_patience(std::size_t host, const record::Record& record) {
  const Observed& seen = observed(host);
  const TimePoint now = seen_.now();
  const discovery::ListingConfig& listing = seen_.options().listing;
  const Duration absence =
      (seen_.has_own_list() ? listing.absence_window : listing.eviction_window()) - seconds(5);
  const auto unlisted_by = [&](const auto& last_listed) {
    const auto lacking = std::ranges::count_if(
        seen.rows, [&](const Observed::Row& row) { return now - last_listed(row) > absence; });
    return static_cast<std::size_t>(lacking) >= std::min<std::size_t>(2, seen_.flux().backends());
  };
  const bool daemon_lives =
      seen.daemon_heard_since != kNever && now - seen.daemon_heard_since >= kRecently;
  const supervisor::MembershipSettings& rules = seen_.options().rules;
  const bool many = record.electorate.voters.size() > supervisor::kManyVoters;
  const Duration shorter = many ? rules.dead_for_unlisted_of_many : rules.dead_for_unlisted;
  const bool unlisted = unlisted_by([](const Observed::Row& row) { return row.last; });
  const Duration needed = daemon_lives ? rules.silent_etcd_wait
                          : unlisted   ? shorter
                                       : rules.dead_for_listed;
  // If the member has just returned, count the time before. check_record() has counted that excuse.
  const TimePoint well_since = seen_.host(host).well_since;
  Duration away = now - (well_since != kNever && now - well_since < kRecently ? seen.well_before
                                                                              : seen.last_well);
  if (away >= needed)
    return;
  if (away >= needed - kSlack)
    return sim_.excuse("three-seconds-early");
  std::size_t remover = 0;
  while (remover < seen_.hosts() && seen_.host(remover).signing->id() != record.remover)
    ++remover;
  away = std::max(away, cut_for(host, remover));
  if (away >= needed - kSlack)
    return sim_.excuse("cut-from-remover");
  if (!daemon_lives && away >= shorter - kSlack) {
    // The voters may not have seen a row that returned a moment ago, or for less than the time
    // between two polls.
    const auto last_seen = [now](const Observed::Row& row) {
      return now - row.since < seconds(45) || row.last - row.since < minutes(1) ? row.before
                                                                                : row.last;
    };
    if (unlisted_by(last_seen))
      return sim_.excuse("row-just-returned");
    if (misled_at_ != TimePoint{} && now - misled_at_ <= minutes(2))
      return sim_.excuse("api-misled");
    if (seen_.host(host).moves > 0)
      return sim_.excuse("address-unseen");
  }
  const TimePoint leapt_at = remover < seen_.hosts() ? seen_.host(remover).leapt_at : TimePoint{};
  if (leapt_at != TimePoint{} && now - leapt_at < minutes(2))
    return sim_.excuse("clock-leapt");
  sim_.violate("patience", seen_.host(host).name + " was away for only " +
                               std::to_string(to_ms(away) / 1000) + " s, needed are " +
                               std::to_string(to_ms(needed) / 1000) + ": " +
                               to_text(record.change.rule) + ", " + record.change.reason);
}

void Invariants::check_promotion(const MembershipChange& change) {
  const auto host = seen_.etcd().host_of(change.cluster, change.member.id);
  if (!host || seen_.now() - observed(*host).etcd_up > seconds(12)) {
    sim_.violate("promoted-alive",
                 change.member.name + " was promoted although its etcd does not run");
  } else if (!seen_.etcd().running(*host) || !seen_.linked(*host, *host)) {
    sim_.excuse("learner-just-died");
  }
  std::size_t most =
      std::min<std::size_t>(seen_.options().rules.target_voters,
                            seen_.has_own_list() ? seen_.hosts() : seen_.recent_instances().second);
  if (most % 2 == 0)
    --most;
  // The successor of a surplus voter, or of the only one if that is unreachable, gets its vote
  // first. An open decision can outlast that standing.
  const auto was_surplus = [&](MemberId voter) {
    const auto where = seen_.etcd().host_of(change.cluster, voter);
    return !where || seen_.host(*where).was_surplus ||
           (change.voters_before.size() == 1 && seen_.host(*where).was_unreachable);
  };
  if (std::ranges::any_of(change.voters_before, was_surplus))
    ++most;
  if (change.voters_before.size() + 1 > most) {
    sim_.violate("no-surplus-voter", std::to_string(change.voters_before.size() + 1) +
                                         " voters, wanted are " + std::to_string(most));
  }
}

// Members without a disk count as up to date, because nothing is known about them.
void Invariants::check_applied(const MembershipChange& change) {
  std::vector<MemberId> after = change.voters_before;
  std::erase(after, change.member.id);
  const auto up_to_date = [&](MemberId voter) {
    const auto host = seen_.etcd().host_of(change.cluster, voter);
    if (!host)
      return false;
    const std::vector<MemberId> shown = seen_.etcd().voters_shown_by(*host);
    return shown == change.voters_before || shown == after;
  };
  const auto applied =
      static_cast<std::size_t>(std::count_if(after.begin(), after.end(), up_to_date));
  if (applied >= etcd_model::majority(after.size()))
    return;
  const auto diskless = std::ranges::count_if(
      after, [&](MemberId voter) { return !seen_.etcd().host_of(change.cluster, voter); });
  if (applied + static_cast<std::size_t>(diskless) >= etcd_model::majority(after.size()))
    return sim_.excuse("voter-without-disk");
  sim_.violate("applied-before-next", "removal of " + change.member.name + " while only " +
                                          std::to_string(applied) + " of the " +
                                          std::to_string(after.size()) +
                                          " that remain show the change before it");
}

void Invariants::note_unlinked(std::size_t index) {
  if (!seen_.is_voter(index))
    return;
  auto& cuts = observed(index).cuts;
  for (std::size_t other = 0; other < seen_.hosts(); ++other) {
    if (other == index || !seen_.is_voter(other))
      continue;
    if (seen_.linked(index, other) && seen_.network().is_good(index, other)) {
      const auto cut = cuts.find(other);
      if (cut == cuts.end())
        continue;
      cut->second.until = std::min(cut->second.until, seen_.now());
      if (seen_.now() - cut->second.until >= kRecently)
        cuts.erase(cut);
      continue;
    }
    const auto [cut, is_new] = cuts.try_emplace(other, Observed::Cut{seen_.now(), kNever});
    const bool heard_between =
        cut->second.until != kNever && seen_.now() - cut->second.until >= kHeardWithin;
    if (!is_new)
      cut->second = {heard_between ? seen_.now() : cut->second.since, kNever};
  }
}

bool Invariants::daemon_is_heard(std::size_t index) const {
  const Host& host = seen_.host(index);
  const etcd_model::Cluster* cluster = seen_.cluster();
  if (!host.there || host.stopped || host.daemon_hangs || !host.daemon || cluster == nullptr)
    return false;
  const std::vector<MemberId> voters = cluster->voters();
  const auto hears = [&](MemberId voter) {
    const auto other = seen_.etcd().host_of(cluster->id, voter);
    if (!other)
      return false;
    const bool gossips = seen_.network().connects(index, *other, Service::kGossip);
    return *other == index || (seen_.host(*other).daemon && sim_.linked(index, *other) &&
                               seen_.network().is_good(index, *other) && gossips);
  };
  return static_cast<std::size_t>(std::count_if(voters.begin(), voters.end(), hears)) >=
         etcd_model::majority(voters.size());
}

bool Invariants::can_call_all(std::size_t index) const {
  const Host& host = seen_.host(index);
  if (!host.daemon || host.stopped || host.daemon_hangs || seen_.flux().misleads())
    return false;
  for (std::size_t other = 0; other < seen_.hosts(); ++other) {
    if (seen_.host(other).daemon && !seen_.network().connects(index, other, Service::kGossip))
      return false;
  }
  return true;
}

void Invariants::note_pause() {
  std::int64_t pause = 0;
  if (seen_.cluster() != nullptr) {
    const auto key = seen_.cluster()->keys.find(record::paused_key(app_));
    if (key != seen_.cluster()->keys.end())
      pause = key->second.create_revision;
  }
  if (std::exchange(pause_, pause) != pause)
    paused_since_ = seen_.now();
}

void Invariants::note_listed() {
  if (seen_.now() - listed_noted_ < seconds(1))
    return;
  listed_noted_ = seen_.now();
  if (seen_.flux().misleads())
    misled_at_ = seen_.now();
  note_pause();
  for (std::size_t i = 0; i < seen_.hosts(); ++i) {
    observed(i).can_call.set(can_call_all(i), seen_.now());
    std::vector<Observed::Row>& rows = observed(i).rows;
    rows.resize(seen_.flux().backends());
    for (std::size_t backend = 0; backend < rows.size(); ++backend) {
      Observed::Row& row = rows[backend];
      if (!seen_.lists(backend, i))
        continue;
      if (seen_.now() - row.last > seconds(3)) {
        row.before = row.last;
        row.since = seen_.now();
      }
      row.last = seen_.now();
    }
  }
}

}  // namespace fluxpg::simulation
