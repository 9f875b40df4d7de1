#include "supervisor/daemon/output/report/certificate.hpp"

#include <algorithm>
#include <format>
#include <set>

namespace fluxpg::report {
namespace {

std::string signed_what(const record::Record& record, const CertificateCheck& check) {
  const char* what = record.certificate.ballot.is_voluntary() ? "that it may leave" : "\"dead\"";
  return std::format("{} of {} voters validly signed {}, {}", check.agreeing,
                     record.electorate.voters.size(), what, check.needed);
}

std::string verdict_on(const record::Record& record, const CertificateCheck& check,
                       const std::set<MemberId>& vetoes, bool consented) {
  const verdict::Ballot& ballot = record.certificate.ballot;
  if (!ballot.id)
    return "There is no certificate.";
  if (ballot.victim.member != record.change.member)
    return "The ballot was about member " + to_text(ballot.victim.member) + ".";
  if (ballot.electorate != record.electorate)
    return "The ballot was held in another electorate.";
  if (!vetoes.empty())
    return "Voter " + to_text(*vetoes.begin()) + " signed \"alive\".";
  if (ballot.is_voluntary() && !consented)
    return "The member that leaves has not signed its consent.";
  return check.agreeing >= check.needed ? ""
                                        : "Only " + signed_what(record, check) + " are needed.";
}

}  // namespace

CertificateCheck check(const record::Record& record, const Signing& verifier) {
  const verdict::Certificate& certificate = record.certificate;
  const std::vector<MemberId>& voters = record.electorate.voters;
  CertificateCheck result;
  result.needed = certificate.ballot.is_voluntary() ? verdict::cosigners_needed(voters.size())
                                                    : record.electorate.majority();
  std::set<MemberId> agreeing;
  std::set<MemberId> vetoes;
  bool consented = false;
  for (const verdict::Vote& vote : certificate.votes) {
    const bool valid =
        verifier.verify(vote.node, verdict::signed_bytes(certificate.ballot, vote), vote.signature);
    result.signatures.push_back(valid);
    const bool counts = valid && vote.ballot == certificate.ballot.id &&
                        std::find(voters.begin(), voters.end(), vote.voter) != voters.end();
    // It may veto the removal, or agree to leave.
    const bool of_victim = vote.voter == record.change.member;
    const bool agrees = counts && vote.choice == verdict::Choice::kAgree;
    if (agrees && of_victim)
      consented = true;
    if (agrees && !of_victim)
      agreeing.insert(vote.voter);
    if (counts && vote.choice == verdict::Choice::kVeto)
      vetoes.insert(vote.voter);
  }
  result.agreeing = agreeing.size();
  result.why = verdict_on(record, result, vetoes, consented);
  result.valid = result.why.empty();
  if (result.valid) {
    result.why = signed_what(record, result) + " were needed" +
                 (certificate.ballot.is_voluntary() ? "; it consented itself." : ".");
  }
  return result;
}

}  // namespace fluxpg::report
