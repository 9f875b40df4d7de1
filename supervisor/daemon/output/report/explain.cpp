// Explains one decision: what changed, by which rule, how each voter voted, and on what evidence.
#include <algorithm>
#include <format>

#include "base/text.hpp"
#include "supervisor/daemon/output/report/certificate.hpp"
#include "supervisor/daemon/output/report/decision.hpp"
#include "supervisor/daemon/output/report/text.hpp"

namespace fluxpg::report {
namespace {

constexpr std::size_t kLabel = 14;  // columns before a value

std::string line(const char* label, const std::string& value, const TextOptions& options) {
  std::string text(2, ' ');
  text.append(label).resize(kLabel, ' ');
  return text +
         wrapped(printable(value), options.width > kLabel + 24 ? options.width - kLabel : 24,
                 kLabel) +
         "\n";
}

std::string title(const std::string& text, const TextOptions& options) {
  return paint(wrapped(printable(text), options.width, 2), Color::kStrong, options) + "\n";
}

std::string evidence_text(const verdict::Vote& vote) {
  std::vector<std::string> parts;
  for (const verdict::Evidence& e : vote.evidence)
    parts.push_back(std::format("{}: {} ({} ms)", e.kind, e.outcome, e.ms));
  if (!vote.reason.empty())
    parts.push_back(vote.reason);
  return joined(parts, "; ");
}

std::string silent_voters(const record::Record& record) {
  std::vector<std::string> silent;
  for (const MemberId voter : record.electorate.voters) {
    if (!std::ranges::contains(record.certificate.votes, voter, &verdict::Vote::voter))
      silent.push_back(to_text(voter) +
                       (voter == record.change.member ? " (the member itself)" : ""));
  }
  return joined(silent, ", ");
}

std::string votes(const record::Record& record, const CertificateCheck& checked, const Names& known,
                  const TextOptions& options) {
  Table table({"VOTER", "MEMBER ID", "VOTE", "LISTING", "SIGNATURE", "EVIDENCE"});
  for (std::size_t i = 0; i < record.certificate.votes.size(); ++i) {
    const verdict::Vote& vote = record.certificate.votes[i];
    table.add({name_of(vote.node, known), to_text(vote.voter), to_text(vote.choice),
               to_text(vote.listing), checked.signatures[i] ? "valid" : "INVALID",
               evidence_text(vote)});
  }
  std::string text = paint("\nVotes\n", Color::kStrong, options) + table.text(options);
  const std::string silent = silent_voters(record);
  return silent.empty() ? text : text + line("no vote of", silent, options);
}

}  // namespace

std::string explain_text(const record::Record& record, const Signing& verifier, const Names& known,
                         const TextOptions& options) {
  const record::Change& change = record.change;
  const std::string epoch = record.epoch ? std::format("Epoch {}: ", record.epoch.value) : "";
  std::string text = title(epoch + subject(change) + " " + what_happened(record), options);
  text += line("rule", to_text(change.rule), options) + line("reason", change.reason, options);
  if (change.member)
    text += line("member id", to_text(change.member), options);
  text += line("node id", change.node ? to_text(change.node) : "no key was bound to the member",
               options);
  text += line("peer URL", change.peer_url, options);
  text +=
      line("decided", utc(record.decided_at_ms) + " by " + name_of(record.remover, known), options);
  if (record.open())
    text += line("closed", "not yet", options);
  else
    text += line("closed",
                 utc(record.closed_at_ms) + " by " + name_of(record.closed_by, known) + ", " +
                     to_text(record.outcome) + ": " + record.detail,
                 options);
  text += line("by hand", record.command, options);
  std::vector<std::string> voters;
  for (const MemberId voter : record.electorate.voters)
    voters.push_back(to_text(voter));
  text += line("electorate",
               joined(voters, ", ") + " of cluster " + to_text(record.electorate.cluster), options);
  if (record.certificate == verdict::Certificate{} && change.kind != record::Kind::kRemove) {
    return text + line("certificate", "none: this change needs no agreement on a death", options);
  }
  const CertificateCheck checked = check(record, verifier);
  text += line("certificate", (checked.valid ? "VALID: " : "INVALID: ") + checked.why, options);
  return text + votes(record, checked, known, options);
}

std::string explain_text(const record::ReplacedPrimary& replaced, const TextOptions& options) {
  return title(replaced.name + " was replaced as the primary", options) +
         line("at", utc(replaced.at_ms), options) +
         line("reason", record::reason(replaced), options) +
         line("promised by",
              joined(replaced.promised_by, ", ") +
                  ": they received nothing from it any more, so it could not acknowledge a write",
              options) +
         (replaced.parts.empty() ? "" : line("took", record::to_text(replaced.parts), options));
}

}  // namespace fluxpg::report
