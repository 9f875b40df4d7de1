#include "supervisor/core/report/membership.hpp"

#include <format>

#include "base/check.hpp"
#include "base/names.hpp"

namespace fluxpg::report {

namespace {

std::string named_members(const std::vector<MemberId>& ids,
                          const std::map<MemberId, std::string>& names) {
  std::string text;
  for (const MemberId id : ids) {
    const auto name = names.find(id);
    const bool has_name = name != names.end() && !name->second.empty();
    text += (text.empty() ? "" : ", ") + (has_name ? name->second : to_text(id));
  }
  return text;
}

std::string ground_words(verdict::Ground ground, const verdict::Ballot& ballot,
                         const verdict::Findings& findings, const std::string& unwell) {
  using verdict::Ground;
  switch (ground) {
    case Ground::kEtcdAnswered:
      return "its etcd answered me";
    case Ground::kDaemonVouched:
      return "its daemon signed that its etcd answered";
    case Ground::kOwnLeaveIsOff:
      return "I do not leave";
    case Ground::kUnwell:
      return unwell;
    case Ground::kOwnEtcdIsSilent:
      return "my own etcd does not answer";
    case Ground::kOtherVoters:
      return "my own etcd shows other voters";
    case Ground::kEtcdIsSilentBriefly:
      return "its daemon answers, but has not confirmed its etcd for " +
             whole_seconds(findings.vouched_ago);
    case Ground::kNoAnnouncement:
      return "I have not received its announcement that it leaves";
    case Ground::kOwnEviction:
      return "it is me, and my own etcd does not answer";
    case Ground::kNoAnswer:
      return "neither its etcd nor its daemon answered me";
    case Ground::kEtcdIsSilentForLong:
      return "its daemon answers, but its etcd has been silent for too long";
    case Ground::kAnnouncement:
      return ballot.why == verdict::kStepDownRule ? "it announced that it gives up its vote"
                                                  : "it announced that it leaves for good";
  }
  CHECK(false);
}

namespace cause = supervisor::cause;
namespace delay = supervisor::delay;
namespace wait_for = supervisor::wait_for;
using supervisor::WaitingChange;

constexpr const char* kOtherVotersWords = "the voters are no longer those that decided it";

std::string dead_for(const supervisor::Silence& silence) {
  return "dead for " + whole_seconds(silence.length);
}

std::string dead_and_listing(const supervisor::Silence& silence) {
  return dead_for(silence) + ", " + silence.listing;
}

std::string voters_of_seats(const supervisor::SeatCount& count) {
  return std::format("{} of {}", count.voters, count.seats);
}

std::string why_it_steps_down(const cause::StepsDown& step) {
  switch (step.why) {
    case cause::StepsDown::Why::kTooManyVoters:
      return std::format("there are {} voters instead of {}", step.count.voters, step.count.seats);
    case cause::StepsDown::Why::kSuccessorWaits:
      return "an eligible node waits for a seat";
    case cause::StepsDown::Why::kWorseOfTwo:
      return "the only other voter could not go on without it";
  }
  CHECK(false);
}

struct CauseWords {
  static constexpr const char* kMayJoin = "it is listed, alive and fresh, and ";

  std::string operator()(const cause::Unlisted& it) const {
    return dead_for(it.silence) + " and " + it.silence.listing;
  }
  std::string operator()(const cause::DiedWhileLeaving& it) const {
    return dead_for(it.silence) + ", and it had announced that it leaves for good";
  }
  std::string operator()(const cause::EtcdIsSilent& it) const {
    return "its daemon has not been able to vouch for its etcd for " + whole_seconds(it.length);
  }
  std::string operator()(const cause::ReplacementWaits& it) const {
    return dead_for(it.silence) + ", and a replacement waits that etcd refuses because of it";
  }
  std::string operator()(const cause::RaisesTolerance& it) const {
    return dead_for(it.silence) + ", and without the dead the cluster survives more failures";
  }
  std::string operator()(const cause::ClusterShrinks& it) const {
    return dead_for(it.silence) + ", and the cluster has to shrink before Flux removes more nodes";
  }
  std::string operator()(const cause::GraceIsOver& it) const {
    return dead_and_listing(it.silence);
  }
  std::string operator()(const cause::Leaves&) const { return "it leaves on its own wish"; }
  std::string operator()(const cause::StepsDown& it) const {
    if (it.standing == supervisor::Standing::kEligible)
      return why_it_steps_down(it);
    return std::string("it is ") + to_text(it.standing) + ", and " + why_it_steps_down(it);
  }
  std::string operator()(const cause::LearnerLeaves&) const {
    return "this learner leaves on its own wish";
  }
  std::string operator()(const cause::LearnerIsSilent& it) const {
    return "this learner has been silent for " + whole_seconds(it.length);
  }
  std::string operator()(const cause::LearnerIsStuck& it) const {
    return "this learner has made no progress for " + whole_seconds(it.length) +
           ", and there is one slot for learners";
  }
  std::string operator()(const cause::BetterNodeWaits& it) const {
    return std::string("this learner is ") + to_text(it.of_learner) + ", and a better node waits";
  }
  std::string operator()(const cause::HasCaughtUp& it) const {
    if (it.count.voters < it.count.seats)
      return voters_of_seats(it.count) + " voters, and it has caught up";
    return "it has caught up, and takes over from a surplus or unreachable voter";
  }
  std::string operator()(const cause::Joins& it) const {
    if (it.count.voters < it.count.seats)
      return kMayJoin + voters_of_seats(it.count) + " voter slots are taken";
    return kMayJoin + std::string("a voter is surplus");
  }
  std::string operator()(const cause::KeepsSecondCopy&) const {
    return kMayJoin + std::string("a single voter would hold the only copy of etcd's data");
  }
};

struct WaitWords {
  const WaitingChange& change;

  std::string cause_of_eviction() const {
    return change.of == WaitingChange::Of::kEviction ? " (" + words(change.cause.value()) + ")"
                                                     : "";
  }

  std::string operator()(const wait_for::EndOfPlannedStop& it) const {
    const std::string sooner =
        it.flux_may_drop_it ? ", unless Flux drops it (" + it.silence.listing + ")" : "";
    return std::format("{}, announced a planned stop: waited for {}{}", dead_for(it.silence),
                       whole_seconds(it.needed), sooner);
  }
  std::string operator()(const wait_for::SilenceOfUnlisted& it) const {
    return dead_for(it.silence) + " and unlisted: evicted after " + whole_seconds(it.needed);
  }
  std::string operator()(const wait_for::SilenceOfListed& it) const {
    return dead_and_listing(it.silence) + ": not before " + whole_seconds(it.needed);
  }
  std::string operator()(const wait_for::EndOfGrace& it) const {
    return dead_and_listing(it.silence) + ": evicted after " + whole_seconds(it.needed);
  }
  std::string operator()(const wait_for::UnlistingOrReplacement& it) const {
    return dead_and_listing(it.silence) +
           ": it is evicted when it is unlisted or a replacement waits";
  }
  std::string operator()(const wait_for::AnotherBallot&) const {
    return "another ballot: the last one did not agree" + cause_of_eviction();
  }
  std::string operator()(const wait_for::EndOfPause&) const {
    if (change.of == WaitingChange::Of::kStepDown)
      return "evictions to be resumed";
    return "evictions are paused" + cause_of_eviction();
  }
  std::string operator()(const wait_for::Budget& it) const {
    return std::format(
        "a new voter: {} removed voters have no replacement yet, and no more than {} may", it.used,
        it.allowed);
  }
  std::string operator()(const wait_for::Cosigners& it) const {
    return std::format("{} of the other voters have to sign, and {} live", it.needed, it.living);
  }
  std::string operator()(const wait_for::Consent&) const {
    return "its consent, which takes up to two minutes";
  }
  std::string operator()(const wait_for::AnotherPrimary&) const {
    return "another node to become the primary";
  }
  std::string operator()(const wait_for::OtherVoter& it) const {
    return it.name + " to come back, or to be removed";
  }
  std::string operator()(const wait_for::DatabaseOn& it) const {
    return "PostgreSQL to run on " + it.name;
  }
  std::string operator()(const wait_for::SilenceOfLearner& it) const {
    return "silent for " + whole_seconds(it.length) + ", removed after " + whole_seconds(it.needed);
  }
  std::string operator()(const wait_for::NumberOfNodes& it) const {
    if (it.from_nodes)
      return "the number of nodes to be known: NODES has not resolved since this daemon started";
    return "the number of instances to be known: the Flux API has not told it since this daemon "
           "started";
  }
  std::string operator()(const wait_for::BetterStanding& it) const {
    return std::string("it is ") + to_text(it.present);
  }
  std::string operator()(const wait_for::EmptySeat& it) const {
    return std::format("all {} voter slots are taken", it.seats);
  }
  std::string operator()(const wait_for::CatchingUp& it) const {
    if (it.stuck_for < seconds(5))
      return "it has not caught up, or has not answered within 2 s";
    return "it has made no progress for " + whole_seconds(it.stuck_for);
  }
  std::string operator()(const wait_for::EmptyDisk&) const {
    return "it holds other data, and fluxpg deletes no data";
  }
  std::string operator()(const wait_for::Listing&) const {
    return "it is not listed by the Flux API";
  }
  std::string operator()(const wait_for::NoDeadVoter& it) const {
    return "etcd refuses every addition while voter " + it.name + " is down";
  }
};

struct DelayWords {
  std::string operator()(const delay::ForRemover&) const { return "the remover to carry it on"; }
  std::string operator()(const delay::UntilNextTry&) const { return "the next try"; }
  std::string operator()(const delay::UntilVoid& it) const {
    return words(it.objection) + "; void in " + whole_seconds(it.left) +
           ", when no call for it can be under way any more";
  }
  std::string operator()(const delay::ForRemainingEtcds& it) const {
    return std::format("answers of the etcds of those that remain: {} of the {} needed",
                       it.answered, it.needed);
  }
  std::string operator()(const delay::ForLearnersEtcd&) const {
    return "an answer of the learner's etcd";
  }
  std::string operator()(const delay::KeyOrRecordChanged&) const {
    return "the remover key or the record is not what it was";
  }
  std::string operator()(const delay::VotersChanged&) const { return kOtherVotersWords; }
  std::string operator()(const delay::ForNoteOnDisk&) const {
    return "a note on this node's disk that the voters may change";
  }
  std::string operator()(const delay::ForAnotherLook&) const {
    return "another look at the remover key";
  }
  std::string operator()(const delay::RequestFailed& it) const { return it.error; }
  std::string operator()(const delay::CallRefused& it) const { return "etcd refused: " + it.error; }
  std::string operator()(const delay::ForMemberList&) const {
    return "the member list to tell whether it was done";
  }
};

std::string title_of(const WaitingChange& change) {
  switch (change.of) {
    case WaitingChange::Of::kEviction:
      return "eviction of " + change.name;
    case WaitingChange::Of::kLeave:
      return "leave of " + change.name;
    case WaitingChange::Of::kStepDown:
      return change.name + " gives up its vote, because " + words(change.cause.value());
    case WaitingChange::Of::kLearner:
      return "learner " + change.name;
    case WaitingChange::Of::kPromotion:
      return "promotion of " + change.name;
    case WaitingChange::Of::kJoin:
      return "joining of " + change.name;
  }
  CHECK(false);
}

}  // namespace

std::string reason_of_vote(verdict::Ground ground, const verdict::Ballot& ballot,
                           const verdict::Findings& findings, const std::string& unwell) {
  const bool is_own_leave = findings.is_victim && ballot.is_voluntary() && findings.leaves;
  return (is_own_leave ? "I leave: " : "") + ground_words(ground, ballot, findings, unwell);
}

std::string words(const verdict::CertificateFlaw& flaw) {
  using Kind = verdict::CertificateFlaw::Kind;
  switch (flaw.kind) {
    case Kind::kOtherVictim:
      return "its certificate is about member " + to_text(flaw.victim);
    case Kind::kOtherVoters:
      return "its certificate is for other voters";
    case Kind::kVictimWasNoVoter:
      return "its certificate is about a member that was no voter";
    case Kind::kVeto:
      return "its certificate contains a veto";
    case Kind::kTooFewVotes:
      return std::format("only {} of the {} needed votes are valid", flaw.counted.agreeing,
                         flaw.counted.needed);
    case Kind::kNoConsent:
      return "the member that leaves has not signed it";
  }
  CHECK(false);
}

std::string words(const verdict::Tally& counted, const std::map<MemberId, std::string>& names) {
  std::string text =
      std::format("{} of {} needed votes say dead", counted.agreeing, counted.needed);
  if (counted.agreeing < counted.needed)
    text += std::format(", {} missing", counted.needed - counted.agreeing);
  if (!counted.vetoes.empty())
    text += "; vetoed by " + named_members(counted.vetoes, names);
  if (counted.abstained > 0)
    text += std::format("; {} abstained", counted.abstained);
  if (!counted.missing.empty())
    text += "; no vote from " + named_members(counted.missing, names);
  return text;
}

std::string words(const supervisor::Cause& cause) {
  return std::visit(CauseWords{}, cause);
}

record::Change with_reason(const supervisor::DueChange& due) {
  return {due.kind,        due.member,   due.node,
          due.name,        due.peer_url, supervisor::rule_of(due.cause),
          words(due.cause)};
}

supervisor::Activity activity_of(const WaitingChange& waiting) {
  supervisor::Activity activity =
      supervisor::wait_about(waiting.name, title_of(waiting),
                             std::visit(WaitWords{waiting}, waiting.wait), waiting.waited);
  activity.newcomer = waiting.newcomer;
  return activity;
}

std::string words(supervisor::Disqualification why, const std::string& unwell) {
  using supervisor::Disqualification;
  switch (why) {
    case Disqualification::kShadowMode:
      return "it runs in shadow mode";
    case Disqualification::kStopping:
      return "it is stopping";
    case Disqualification::kLeaving:
      return "it leaves the cluster";
    case Disqualification::kSteppingDown:
      return "it gives up its vote";
    case Disqualification::kUnderBallot:
      return "it is under ballot itself";
    case Disqualification::kUnwell:
      return unwell;
    case Disqualification::kNoEtcdLeader:
      return "its own etcd does not answer or has no leader";
    case Disqualification::kNoVoter:
      return "it is not a voter";
    case Disqualification::kKeyIsNotBound:
      return "its key is not bound to its member id";
    case Disqualification::kRemovalIsDecided:
      return "its own removal is decided";
    case Disqualification::kCutOffFromGossip:
      return "gossip reaches no other node from here";
  }
  CHECK(false);
}

std::string words(const supervisor::Objection& objection) {
  using Kind = supervisor::Objection::Kind;
  switch (objection.kind) {
    case Kind::kUnknownRule:
      return "its rule is one that only a newer version of fluxpg knows";
    case Kind::kOtherQuestion:
      return "its certificate answers another question";
    case Kind::kBadCertificate:
      return words(objection.certificate);
    case Kind::kVictimLives:
      return "the victim lives";
    case Kind::kConsentHasEnded:
      return "it took its leave back, fell silent, or too few of the others live";
    case Kind::kOtherVoters:
      return kOtherVotersWords;
    case Kind::kNodeIsGone:
      return "the node is gone";
    case Kind::kTooFewEtcdsAnswer:
      return "too few of the etcds that remain answer";
    case Kind::kLearnerIsSilent:
      return "the learner's etcd does not answer";
  }
  CHECK(false);
}

std::string refutation(const supervisor::Objection& objection) {
  if (objection.kind == supervisor::Objection::Kind::kVictimLives)
    return "the victim was heard from before the call was sent";
  return words(objection);
}

std::string words(const std::optional<supervisor::Retry>& retry) {
  if (!retry)
    return "";
  return name_of(*retry,
                 {"its next try", "a majority of the voters to see it unlisted themselves"});
}

std::string words(const std::optional<supervisor::Delay>& delay) {
  return delay ? std::visit(DelayWords{}, *delay) : "";
}

std::string decided(const record::Record& record) {
  return std::format("decided: {} ({}: {})", record.command, to_text(record.change.rule),
                     record.change.reason);
}

std::string closed(const record::Record& record) {
  const std::string detail = record.detail.empty() ? "" : " (" + record.detail + ")";
  return std::format("closed as {}: {}{}", to_text(record.outcome), record.command, detail);
}

}  // namespace fluxpg::report
