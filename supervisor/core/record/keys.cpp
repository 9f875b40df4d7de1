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
std::string record_key(const std::string& app) {
  return prefix(app) + "record";
}
std::string remover_key(const std::string& app) {
  return prefix(app) + "remover";
}
std::string referendum_key(const std::string& app) {
  return prefix(app) + "referendum";
}
std::string votes_prefix(const std::string& app) {
  return prefix(app) + "votes/";
}
std::string vote_key(const std::string& app, MemberId voter) {
  return votes_prefix(app) + to_text(voter);
}
std::string founded_key(const std::string& app) {
  return prefix(app) + "founded";
}
std::string decision_prefix(const std::string& app) {
  return prefix(app) + "re";
}
std::string patroni_initialize_key(const std::string& app) {
  return "/service/" + app + "/initialize";
}
std::string patroni_config_key(const std::string& app) {
  return "/service/" + app + "/config";
}
std::string patroni_sync_key(const std::string& app) {
  return "/service/" + app + "/sync";
}
std::string patroni_written_key(const std::string& app) {
  return prefix(app) + "patroni";
}
std::string paused_key(const std::string& app) {
  return prefix(app) + "paused";
}
// 0.2.0 has this name for the maintenance lock of its repairs.
std::string maintenance_lock_key(const std::string& app) {
  return prefix(app) + "clone";
}
std::string moved_key(const std::string& app) {
  return prefix(app) + "moved";
}
std::string setup_key(const std::string& app) {
  return prefix(app) + "setup";
}
std::string superseded_prefix(const std::string& app) {
  return prefix(app) + "superseded/";
}
std::string superseded_key(const std::string& app, ClusterId cluster) {
  return superseded_prefix(app) + to_text(cluster);
}
std::string nodes_prefix(const std::string& app) {
  return prefix(app) + "nodes/";
}
std::string node_key(const std::string& app, MemberId member) {
  return nodes_prefix(app) + to_text(member);
}
std::string history_prefix(const std::string& app) {
  return prefix(app) + "history/";
}

// Decimal, as etcd prints revisions. Sort by revision, not by key, to get the newest first.
std::string history_key(const std::string& app, Epoch epoch) {
  return history_prefix(app) + std::to_string(epoch.value);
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
