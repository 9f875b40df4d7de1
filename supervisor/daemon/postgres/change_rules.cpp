#include "supervisor/daemon/postgres/change_rules.hpp"

#include <limits>
#include <nlohmann/json.hpp>

#include "supervisor/daemon/postgres/patroni_answer.hpp"
#include "supervisor/daemon/proxy/route_rules.hpp"

namespace fluxpg::runtime {

namespace {

// Clients wait while the next primary replays the rest. A standby that a long read holds up is late, but may have little to replay.
constexpr Duration kLagOfNextPrimary = seconds(5);
constexpr std::uint64_t kReplayedAtOnce = 64 << 20;

nlohmann::json list_at(const nlohmann::json& object, const char* key) {
  return object.contains(key) && object[key].is_array() ? object[key] : nlohmann::json::array();
}

}  // namespace

std::vector<PatroniMember> patroni_members(const std::string& body) {
  std::vector<PatroniMember> members;
  for (const auto& member : list_at(nlohmann::json::parse(body, nullptr, false), "members")) {
    const auto tagged = [&member](const char* tag) { return member.contains("tags") && member["tags"].contains(tag); };
    const std::string name = text_at(member, "name"), role = text_at(member, "role"), url = text_at(member, "api_url");
    if (name.empty()) continue;
    members.push_back({name, endpoint_of_url(url.substr(0, url.rfind('/'))).value_or(Endpoint{}), role == "leader",
                       role == "quorum_standby" || role == "sync_standby", !tagged("nosync"), !tagged("nofailover")});
  }
  return members;
}

void note_replication(std::vector<PatroniMember>& members, const std::string& body, bool synchronous) {
  const auto answer = nlohmann::json::parse(body, nullptr, false);
  const bool runs = text_at(answer, "state") == "running" && text_at(answer, "role") == "primary";
  for (PatroniMember& member : members) {
    member.ready = runs && member.leads;
    for (const auto& sender : list_at(answer, "replication")) {
      if (!runs || text_at(sender, "application_name") != member.name || text_at(sender, "state") != "streaming") continue;
      member.ready = !synchronous || !member.may_confirm || (member.confirms && text_at(sender, "sync_state") != "async");
    }
  }
}

std::string next_primary(const std::vector<PatroniMember>& members, const supervisor::NodeStatus& status, const std::string& wanted) {
  constexpr std::uint64_t kUnknownLag = std::numeric_limits<std::uint64_t>::max();
  std::string best;
  std::uint64_t least = 0;
  for (const PatroniMember& member : members) {
    if (member.leads || !member.ready || !member.may_lead || !member.may_confirm || (!wanted.empty() && member.name != wanted)) continue;
    for (const supervisor::MemberRow& row : status.members) {
      if (row.name != member.name || row.gossip != gossip::State::kAlive) continue;
      if (row.vitals && !row.vitals->answers) continue;
      const std::uint64_t lag = row.vitals ? row.vitals->lag_bytes.value_or(kUnknownLag - 1) : kUnknownLag;
      if (lags_behind(row.vitals, kLagOfNextPrimary) && lag > kReplayedAtOnce) continue;
      if (best.empty() || lag < least) best = member.name, least = lag;
    }
  }
  return best;
}

std::deque<RestartStep> restart_steps(const std::vector<PatroniMember>& members, bool only_pending) {
  std::deque<RestartStep> steps;
  const auto add = [&](bool leads, bool if_pending) {
    for (const PatroniMember& member : members) {
      if (member.leads == leads) steps.push_back({member.name, if_pending});
    }
  };
  add(false, only_pending);
  add(true, only_pending);
  add(false, true);
  return steps;
}

}  // namespace fluxpg::runtime
