#include "supervisor/core/record/patroni_cluster.hpp"

#include <algorithm>
#include <format>
#include <nlohmann/json.hpp>

#include "base/check.hpp"
#include "base/text.hpp"
#include "supervisor/core/record/record.hpp"

namespace fluxpg::record {
namespace {

using Json = nlohmann::json;

std::string text_at(const Json& json, const char* field) {
  const auto found = json.find(field);
  return found != json.end() && found->is_string() ? found->get<std::string>() : "";
}

std::int64_t number_at(const Json& json, const char* field) {
  const auto found = json.find(field);
  return found != json.end() && found->is_number_integer() ? found->get<std::int64_t>() : 0;
}

const Json& list_at(const Json& json, const char* field) {
  static const Json kEmpty = Json::array();
  const auto found = json.find(field);
  return found != json.end() && found->is_array() ? *found : kEmpty;
}

std::vector<std::string> texts_at(const Json& json, const char* field) {
  std::vector<std::string> result;
  for (const Json& item : list_at(json, field)) {
    if (item.is_string())
      result.push_back(item);
  }
  return result;
}

std::vector<TimePart> parts_at(const Json& json, const char* field) {
  constexpr std::int64_t kDay = 86'400'000;
  std::vector<TimePart> result;
  for (const Json& item : list_at(json, field))
    result.push_back(
        {text_at(item, "name"), std::clamp<std::int64_t>(number_at(item, "ms"), 0, kDay)});
  return result;
}

std::string as_text(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

// Returns "node-198-18-0-11" for "postgres://node-198-18-0-11:5432/postgres".
std::string host_of(std::string_view url) {
  const std::size_t begin = url.find("://");
  if (begin == std::string_view::npos)
    return "";
  url.remove_prefix(begin + 3);
  return std::string(url.substr(0, url.find_first_of(":/")));
}

// Patroni accepts several spellings.
bool is_on(const Json& json, const char* field) {
  const auto found = json.find(field);
  if (found == json.end() || found->is_structured())
    return false;
  const std::string word =
      lower_case(found->is_string() ? found->get<std::string>() : as_text(*found));
  return word == "true" || word == "on" || word == "yes" || word == "1";
}

bool has_pause(const Json& config) {
  return config.contains("pause") && config.at("pause") == Json(true);
}

PatroniCluster::Member member_from(const Json& json) {
  PatroniCluster::Member member{host_of(text_at(json, "conn_url")),
                                text_at(json, "role") == "replica"};
  if (json.contains("state"))
    member.streams = text_at(json, "replication_state") == "streaming";
  member.waits_for_standby = is_on(json, "waits_for_standby");
  const Json tags = json.value("tags", Json::object());
  member.may_lead = !is_on(tags, "nofailover");
  member.may_confirm = !is_on(tags, "nosync");
  member.standing = text_at(tags, "standing");
  member.needs_restart = is_on(json, "pending_restart");
  member.refuses_settings = is_on(json, "refuses_settings");
  member.address = host_of(text_at(json, "api_url"));
  member.takeover = parts_at(json, "takeover");
  return member;
}

}  // namespace

void PatroniCluster::take(std::string_view name, const std::string& value, std::int64_t revision) {
  constexpr std::string_view kMembers = "members/";
  if (name == "leader") {
    primary = value;
    leader_revision = revision;
  } else if (name == "initialize") {
    database_revision = revision;
    is_being_made = value.empty();
  } else if (name == "status") {
    status = value;
  } else if (name == "sync" || name == "config" || name.starts_with(kMembers)) {
    const Json json = Json::parse(value, nullptr, false);
    if (!json.is_object())
      return;
    if (name == "sync") {
      sync = value;
      sync_revision = revision;
      quorum = number_at(json, "quorum");
      sync_primary = text_at(json, "leader");
      standbys = words_of(text_at(json, "sync_standby"), ",");
      std::ranges::sort(standbys);
    } else if (name == "config") {
      config_revision = revision;
      quorum_commit = text_at(json, "synchronous_mode") == "quorum";
      strict_commit = is_on(json, "synchronous_mode_strict");
      paused = has_pause(json);
    } else {
      members[std::string(name.substr(kMembers.size()))] = member_from(json);
    }
  }
}

bool patroni_is_paused(std::string_view config_json) {
  return has_pause(Json::parse(config_json, nullptr, false));
}

const PatroniCluster::Member& PatroniCluster::member(const std::string& name) const {
  static const Member kNone;
  const auto found = members.find(name);
  return found == members.end() ? kNone : found->second;
}

bool PatroniCluster::is_in_reserve(const std::string& name) const {
  const std::string& standing = member(name).standing;
  if (standing.empty() || std::ranges::binary_search(standbys, name))
    return false;
  return standing != kNoVoteTag || standbys.size() >= 2;
}

bool PatroniCluster::awaits_restore() const {
  return sync_primary == kLostPrimary && standbys == std::vector<std::string>{kBackups};
}

std::vector<std::string> PatroniCluster::slot_holders() const {
  std::vector<std::string> names = texts_at(Json::parse(status, nullptr, false), "retain_slots");
  for (std::string& name : names)
    std::ranges::replace(name, '_', '-');  // a slot's name cannot have a hyphen
  return names;
}

std::string to_json(const Promise& promise) {
  return as_text({{"fenced", promise.fenced},
                  {"leader_revision", promise.leader_revision},
                  {"at_ms", promise.at_ms}});
}

Promise promise_from_json(std::string_view text) {
  const Json json = Json::parse(text, nullptr, false);
  return {texts_at(json, "fenced"), number_at(json, "leader_revision"), number_at(json, "at_ms")};
}

std::string to_json(const ReplacedPrimary& replaced) {
  Json parts = Json::array();
  for (const TimePart& part : replaced.parts)
    parts.push_back({{"name", part.name}, {"ms", part.ms}});
  return as_text({{"name", replaced.name},
                  {"promised_by", replaced.promised_by},
                  {"at_ms", replaced.at_ms},
                  {"leader_revision", replaced.leader_revision},
                  {"sickness", replaced.sickness},
                  {"sick_in_a_row", replaced.sick_in_a_row},
                  {"parts", parts}});
}

ReplacedPrimary replaced_from_json(std::string_view text) {
  const Json json = Json::parse(text, nullptr, false);
  return {text_at(json, "name"),     texts_at(json, "promised_by"),
          number_at(json, "at_ms"),  number_at(json, "leader_revision"),
          text_at(json, "sickness"), number_at(json, "sick_in_a_row"),
          parts_at(json, "parts")};
}

std::string reason(const ReplacedPrimary& replaced) {
  return replaced.sickness.empty()
             ? "no synchronous standby heard it, its etcd or its Patroni for a second"
             : replaced.sickness;
}

std::string to_text(const std::vector<TimePart>& parts) {
  const auto time = [](std::int64_t ms) {
    return std::format("{}.{:02} s", ms / 1000, ms % 1000 / 10);
  };
  std::int64_t sum = 0;
  std::string list;
  for (const TimePart& part : parts) {
    sum += part.ms;
    list.append(list.empty() ? ": " : ", ").append(part.name).append(" ").append(time(part.ms));
  }
  return time(sum) + list;
}

std::string with_timeline_of(const std::string& old_sync, const std::string& sync) {
  const auto old = Json::parse(old_sync, nullptr, false);
  auto next = Json::parse(sync);
  if (old.contains("timeline") && old.at("timeline").is_number_unsigned())
    next["timeline"] = old.at("timeline");
  return next.dump();
}

std::string with_absent(const std::string& sync, const std::vector<std::string>& nodes) {
  Json json = Json::parse(sync, nullptr, false);
  CHECK(json.is_object());
  json["absent"] = nodes;
  return as_text(json);
}

std::string sync_of_two(const std::string& primary, const std::string& standby) {
  return as_text({{"leader", primary}, {"sync_standby", standby}, {"quorum", 0}});
}

std::string unanimous_sync(const std::vector<std::string>& nodes) {
  CHECK(!nodes.empty());
  const std::string list = joined(nodes, ",");
  return as_text({{"leader", kLostPrimary}, {"sync_standby", list}, {"quorum", nodes.size() - 1}});
}

}  // namespace fluxpg::record
