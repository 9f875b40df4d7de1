#include "supervisor/daemon/os/state_file.hpp"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/input.hpp"
#include "base/text.hpp"

namespace fluxpg::daemon {

namespace {

using nlohmann::json;
namespace life = supervisor::life;

constexpr int kFormat = 2;
constexpr int kMaxNesting = 32;  // a copy of a JSON value needs stack for each level

json to_json(const verdict::FoundingPlan& plan) {
  json founders = json::array();
  for (const auto& f : plan.founders)
    founders.push_back({{"node", to_text(f.node)}, {"name", f.name}, {"peer_url", f.peer_url}});
  json database = nullptr;
  if (const auto& copy = plan.database) {
    database = {{"system_id", copy->system_id},
                {"node", to_text(copy->node)},
                {"timeline", copy->timeline},
                {"lsn", copy->lsn}};
  }
  return {{"round", plan.round},  {"proposer", to_text(plan.proposer)},
          {"token", plan.token},  {"counted", plan.counted},
          {"founders", founders}, {"database", database}};
}

NodeId node_from(const json& value) {
  const auto id = bytes_from_text<NodeId>(value.get<std::string>());
  if (!id)
    throw std::invalid_argument("a node id is not 64 hex digits");
  return *id;
}

std::uint64_t hex_from(const json& value) {
  const auto number = number_from_hex(value.get<std::string>());
  if (!number)
    throw std::invalid_argument("an etcd id is not hex");
  return *number;
}

verdict::FoundingPlan plan_from(const json& value) {
  verdict::FoundingPlan plan;
  plan.round = whole_number<std::uint64_t>(value, "round");
  plan.proposer = node_from(value.at("proposer"));
  plan.token = value.at("token").get<std::string>();
  plan.counted = whole_number<std::uint32_t>(value, "counted");
  for (const auto& f : value.at("founders")) {
    plan.founders.push_back({node_from(f.at("node")), f.at("name").get<std::string>(),
                             f.at("peer_url").get<std::string>()});
  }
  if (const json& copy = value.at("database"); !copy.is_null()) {
    plan.database = verdict::DatabaseCopy{
        copy.at("system_id").get<std::string>(), node_from(copy.at("node")),
        whole_number<std::uint32_t>(copy, "timeline"), whole_number<std::uint64_t>(copy, "lsn")};
  }
  return plan;
}

// In the order of their enums.
constexpr std::array kLeaveStages{"hands-over", "consents", "left"};
constexpr std::array kAbsences{"none", "was-down", "was-unlisted"};

template <class Enum>
Enum enum_from(const std::string& text, const auto& names, const std::string& what) {
  const auto found = std::ranges::find(names, text);
  if (found == names.end())
    throw std::invalid_argument(what + " is unknown");
  return static_cast<Enum>(found - names.begin());
}

json to_json(const supervisor::ClusterMemory& memory) {
  json value = {{"cluster", to_text(memory.cluster)},
                {"rejected_recovery", to_text(memory.rejected_recovery)},
                {"voters", json::array()},
                {"learners", json::array()}};
  for (const supervisor::KnownVoter& voter : memory.voters) {
    value["voters"].push_back({{"member", to_text(voter.member)},
                               {"node", to_text(voter.node)},
                               {"name", voter.name},
                               {"address", voter.address},
                               {"silent_since_ms", voter.silent_since_ms},
                               {"uncertain", voter.uncertain}});
  }
  for (const supervisor::KnownLearner& learner : memory.learners) {
    value["learners"].push_back({{"member", to_text(learner.member)},
                                 {"node", to_text(learner.node)},
                                 {"name", learner.name},
                                 {"complete", learner.complete}});
  }
  return value;
}

supervisor::ClusterMemory memory_from(const json& value) {
  supervisor::ClusterMemory memory{{hex_from(value.at("cluster"))}};
  memory.rejected_recovery.value = hex_from(value.at("rejected_recovery"));
  for (const auto& v : value.at("voters")) {
    memory.voters.push_back({MemberId{hex_from(v.at("member"))}, node_from(v.at("node")),
                             v.at("name").get<std::string>(), v.at("address").get<std::string>(),
                             whole_number<std::int64_t>(v, "silent_since_ms"),
                             v.at("uncertain").get<bool>()});
  }
  for (const auto& l : value.at("learners")) {
    memory.learners.push_back({MemberId{hex_from(l.at("member"))}, node_from(l.at("node")),
                               l.at("name").get<std::string>(), l.value("complete", false)});
  }
  return memory;
}

json to_json(const supervisor::RestoreOrder& order) {
  return {{"given_up", record::to_json(order.given_up)},
          {"token", order.token},
          {"lacks_proof", order.lacks_proof}};
}

supervisor::RestoreOrder order_from(const json& value) {
  auto given_up = record::superseded_from_json(value.at("given_up").get<std::string>());
  if (!given_up)
    throw std::invalid_argument("recovery: " + given_up.error());
  return {std::move(*given_up), value.at("token").get<std::string>(),
          value.value("lacks_proof", false)};
}

json to_json(const life::Unattached& state) {
  return {{"preferred", to_text(state.preferred)}};
}
json to_json(const life::Promised& state) {
  return {{"plan", to_json(state.plan)}};
}
json to_json(const life::Bootstrapping& state) {
  return {{"plan", to_json(state.plan)}};
}
json to_json(const life::Abandoning& state) {
  return {{"plan", to_json(state.plan)}};
}
json to_json(const life::Member& state) {
  return {{"memory", to_json(state.memory)},
          {"member", to_text(state.id)},
          {"plan", state.plan ? to_json(*state.plan) : json()}};
}
json to_json(const life::Evicted& state) {
  return {{"memory", to_json(state.memory)}};
}
json to_json(const life::Restoring& state) {
  return {{"before", to_json(state.before)}, {"order", to_json(state.order)}};
}
json to_json(const life::Restored& state) {
  return {{"order", to_json(state.order)}};
}

life::Member member_from(const json& value) {
  life::Member member{memory_from(value.at("memory")), MemberId{hex_from(value.at("member"))}};
  if (const json& plan = value.at("plan"); !plan.is_null())
    member.plan = plan_from(plan);
  return member;
}

supervisor::LifeCycle life_from(const json& value) {
  const auto state = value.at("state").get<std::string>();
  if (state == "unattached")
    return life::Unattached{{hex_from(value.at("preferred"))}};
  if (state == "promised")
    return life::Promised{plan_from(value.at("plan"))};
  if (state == "bootstrapping")
    return life::Bootstrapping{plan_from(value.at("plan"))};
  if (state == "abandoning")
    return life::Abandoning{plan_from(value.at("plan"))};
  if (state == "member")
    return member_from(value);
  if (state == "evicted")
    return life::Evicted{memory_from(value.at("memory"))};
  if (state == "restoring")
    return life::Restoring{member_from(value.at("before")), order_from(value.at("order"))};
  if (state == "restored")
    return life::Restored{order_from(value.at("order"))};
  throw std::invalid_argument("there is no state \"" + state + "\"");
}

// Format 1 had the fields of all states side by side. nullopt: an unfinished `recover`, which only
// the older version can finish.
std::optional<json> from_format_1(json old) {
  const json recovery = old.value("recovery", json());
  if (!recovery.is_null()) {
    if (!recovery.at("done").get<bool>())
      return std::nullopt;
    old["recovered_from"] = to_text(
        order_from({{"given_up", recovery.at("given_up")}, {"token", ""}}).given_up.cluster);
  } else {
    old["recovered_from"] = to_text(ClusterId{});
  }
  json plan = old.at("promised");
  if (!plan.is_null() && !plan.contains("database"))
    plan["database"] = nullptr;
  const auto started = old.at("started_token").get<std::string>();
  const auto abandoned = old.value("given_up_token", "");
  json memory = {{"cluster", old.at("cluster")},
                 {"rejected_recovery", old.value("outlived", to_text(ClusterId{}))},
                 {"voters", old.value("voters", json::array())},
                 {"learners", old.value("learners", json::array())}};
  for (json& voter : memory["voters"])
    voter.emplace("uncertain", false);
  json& life = old["life"];
  if (old.at("chosen").get<bool>()) {
    const bool member = hex_from(old.at("member")) != 0;
    life = {{"state", member ? "member" : "evicted"},
            {"memory", memory},
            {"member", old.at("member")},
            {"plan", nullptr}};
    if (!started.empty())
      life["plan"] = plan;
  } else if (plan.is_null()) {
    life = {{"state", "unattached"}, {"preferred", old.at("cluster")}};
  } else {
    life = {{"state", started.empty()        ? "promised"
                      : started == abandoned ? "abandoning"
                                             : "bootstrapping"},
            {"plan", plan}};
  }
  old["abandoned_token"] = abandoned;
  old["clones_postgres"] = false;
  old.emplace("peers", json::array());
  old.emplace("leave", nullptr);
  return old;
}

}  // namespace

std::string state_to_json(const supervisor::NodeState& state) {
  json life = std::visit([](const auto& one) { return to_json(one); }, state.life);
  life["state"] = supervisor::to_text(state.life);
  json value = {{"format", kFormat},
                {"app", state.app},
                {"incarnation_limit", state.incarnation_limit.value},
                {"life", std::move(life)},
                {"abandoned_token", state.abandoned_token},
                {"recovered_from", to_text(state.recovered_from)},
                {"peers", json::array()},
                {"leave", nullptr},
                {"clones_postgres", state.clones_postgres},
                {"must_compare_wal", state.must_compare_wal},
                {"has_met_database", state.has_met_database},
                {"has_resigned", state.has_resigned},
                {"absence", kAbsences.at(std::to_underlying(state.absence))},
                {"complete_until_ms", state.complete_until_ms},
                {"has_untold_loss", state.has_untold_loss}};
  for (const supervisor::Peer& peer : state.peers) {
    value["peers"].push_back(
        {{"node", to_text(peer.id)}, {"address", peer.address}, {"gossip_port", peer.gossip_port}});
  }
  if (state.leave)
    value["leave"] = {{"stage", kLeaveStages.at(std::to_underlying(state.leave->stage))},
                      {"since_ms", state.leave->since_ms}};
  return value.dump(1) + "\n";
}

namespace {

struct StateRefusal {
  std::string why;
  bool damaged = false;
};

bool has_met_nobody(const supervisor::NodeState& state) {
  supervisor::NodeState fresh;
  fresh.app = state.app;
  fresh.incarnation_limit = state.incarnation_limit;
  return state == fresh;
}

Expected<supervisor::NodeState, StateRefusal> parse_state(const std::string& text,
                                                          const std::string& app) {
  const auto refuse = [](const std::string& why) {
    return unexpected(StateRefusal{printable(why), false});
  };
  const auto damaged = [](const std::string& why) {
    return unexpected(StateRefusal{printable(why), true});
  };
  try {
    json value = json::parse(text, [](int depth, json::parse_event_t, const json&) {
      if (depth > kMaxNesting)
        throw std::invalid_argument("it is nested too deeply");
      return true;
    });
    const int format = whole_number<int>(value, "format");
    if (format > kFormat)
      return refuse("was written by a newer fluxpg (format " + std::to_string(format) +
                    ", known: " + std::to_string(kFormat) + ")");
    if (format < 1)
      return damaged("has the unknown format " + std::to_string(format));
    if (format == 1) {
      auto converted = from_format_1(std::move(value));
      if (!converted)
        return refuse(
            "was written by an older fluxpg during `fluxpgctl recover`. Start that version again "
            "until it has finished");
      value = std::move(*converted);
    }
    supervisor::NodeState state;
    state.app = value.at("app").get<std::string>();
    state.incarnation_limit.value = whole_number<std::uint64_t>(value, "incarnation_limit");
    state.life = life_from(value.at("life"));
    state.abandoned_token = value.at("abandoned_token").get<std::string>();
    state.recovered_from.value = hex_from(value.at("recovered_from"));
    for (const auto& peer : value.at("peers")) {
      const auto port = whole_number<std::uint64_t>(peer, "gossip_port");
      if (port == 0 || port > 65535)
        throw std::invalid_argument("a peer's gossip port is not 1 to 65535");
      state.peers.push_back({node_from(peer.at("node")), peer.at("address").get<std::string>(),
                             static_cast<std::uint16_t>(port)});
    }
    if (const json& leave = value.at("leave"); !leave.is_null()) {
      const auto stage = enum_from<supervisor::LeaveState::Stage>(
          leave.at("stage").get<std::string>(), kLeaveStages, "the stage of a leave");
      state.leave = supervisor::LeaveState{stage, whole_number<std::int64_t>(leave, "since_ms")};
    }
    // The first files of format 2 lack these.
    state.clones_postgres = value.value("clones_postgres", false);
    state.must_compare_wal = value.value("must_compare_wal", false);
    state.has_met_database = value.value("has_met_database", false);
    state.has_resigned = value.value("has_resigned", false);
    state.absence = enum_from<supervisor::Absence>(value.value("absence", "none"), kAbsences,
                                                   "the kind of an absence");
    state.complete_until_ms = value.value("complete_until_ms", std::int64_t{0});
    state.has_untold_loss = value.value("has_untold_loss", false);
    // A first start with a wrong APP_NAME finds no other node, and its user must be able to correct
    // the name.
    if (has_met_nobody(state))
      state.app = app;
    if (state.app != app)
      return refuse("belongs to the app \"" + state.app + "\", not to \"" + app +
                    "\", which APP_NAME names");
    return state;
  } catch (const json::parse_error&) {
    return damaged("is not complete JSON");
  } catch (const std::exception& e) {
    return damaged(std::string("cannot be understood (") + e.what() + ")");
  }
}

}  // namespace

Expected<supervisor::NodeState, std::string> state_from_json(const std::string& text,
                                                             const std::string& path,
                                                             const std::string& app) {
  auto state = parse_state(text, app);
  if (state)
    return std::move(*state);
  return unexpected(path + " has the saved state of this node and " + state.error().why +
                    ". It is not changed, and fluxpgd does not start.");
}

std::string state_damage(const std::string& text, const std::string& app) {
  const auto state = parse_state(text, app);
  return !state && state.error().damaged ? state.error().why : "";
}

Expected<supervisor::NodeState, std::string> load_state(const std::string& path,
                                                        const std::string& app) {
  if (is_absent(path)) {
    supervisor::NodeState fresh;
    fresh.app = app;
    return fresh;
  }
  const auto text = read_file(path);
  if (!text)
    return unexpected(text.error());
  return state_from_json(*text, path, app);
}

Done save_state(const std::string& path, const supervisor::NodeState& state) {
  return write_atomically(path, state_to_json(state), 0600);
}

}  // namespace fluxpg::daemon
