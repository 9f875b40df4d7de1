#include "base/names.hpp"
#include "gossip/verdict/bytes.hpp"
#include "supervisor/core/record/record.hpp"

namespace fluxpg::record {

const char* to_text(Kind kind) {
  return name_of(kind, {"remove", "add-learner", "promote"});
}

const char* to_text(Rule rule) {
  return name_of(
      rule, {"", "unlisted", "listed-replacement", "tolerance", "listed-grace", "consent", "leave",
             "ghost-learner", "join", "spare", "seat-empty", "step-down", "survey"});
}

Rule rule_from_text(std::string_view text) {
  for (int i = 0; i <= static_cast<int>(Rule::kAdvisory); ++i) {
    if (to_text(static_cast<Rule>(i)) == text)
      return static_cast<Rule>(i);
  }
  return Rule::kNone;
}

const char* to_text(Outcome outcome) {
  return name_of(outcome, {"", "done", "refuted", "void", "refused"});
}

std::string prefix(const std::string& app) {
  return "/fluxpg/" + app + "/";
}
std::string vote_key(const std::string& app, MemberId voter) {
  return votes_prefix(app) + to_text(voter);
}
std::string superseded_key(const std::string& app, ClusterId cluster) {
  return superseded_prefix(app) + to_text(cluster);
}
std::string node_key(const std::string& app, MemberId member) {
  return nodes_prefix(app) + to_text(member);
}
// Decimal, as etcd prints revisions. Sort by revision, not by key, to get the newest first.
std::string history_key(const std::string& app, Epoch epoch) {
  return history_prefix(app) + std::to_string(epoch.value);
}

std::string promise_key(const std::string& app, const std::string& name) {
  return promises_prefix(app) + name;
}

// So two nodes that tell of the same loss write one key.
std::string loss_key(const std::string& app, const Loss& loss) {
  return losses_prefix(app) + std::to_string(loss.complete_until_ms / 1000);
}

std::string signed_bytes(const RecoveryNotice& s) {
  verdict::Bytes out("fluxpg superseded 1");
  out.add(s.cluster).add(s.successor).add(s.member).add(s.node).add(std::uint64_t{s.voters.size()});
  for (const SupersededVoter& voter : s.voters)
    out.add(voter.member).add(voter.node).add(voter.name);
  out.add(std::uint64_t{s.although.size()});
  for (const std::string& address : s.although)
    out.add(address);
  out.add(static_cast<std::uint64_t>(s.at_ms));
  if (!s.founding_token.empty())
    out.add(s.founding_token);  // earlier versions did not write it
  return out.take();
}

}  // namespace fluxpg::record
