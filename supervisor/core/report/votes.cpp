#include "supervisor/core/report/votes.hpp"

#include "base/check.hpp"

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
      return "only " + std::to_string(flaw.counted.agreeing) + " of the " +
             std::to_string(flaw.counted.needed) + " needed votes are valid";
    case Kind::kNoConsent:
      return "the member that leaves has not signed it";
  }
  CHECK(false);
}

std::string words(const verdict::Tally& counted, const std::map<MemberId, std::string>& names) {
  std::string text = std::to_string(counted.agreeing) + " of " + std::to_string(counted.needed) +
                     " needed votes say dead";
  if (counted.agreeing < counted.needed)
    text += ", " + std::to_string(counted.needed - counted.agreeing) + " missing";
  if (!counted.vetoes.empty())
    text += "; vetoed by " + named_members(counted.vetoes, names);
  if (counted.abstained > 0)
    text += "; " + std::to_string(counted.abstained) + " abstained";
  if (!counted.missing.empty())
    text += "; no vote from " + named_members(counted.missing, names);
  return text;
}

}  // namespace fluxpg::report
