#include "simulation/harness/containers/etcd_probe.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <sstream>

#include "base/base64.hpp"
#include "base/ids.hpp"

namespace fluxpg::harness {

namespace {

using Json = nlohmann::json;

constexpr const char* kEtcdUrl = "http://127.0.0.1:2379";
constexpr const char* kPatroniUrl = "http://127.0.0.1:8008";
constexpr Duration kDeadline = milliseconds(900);

std::string decoded(const Json& entry, const char* field) {
  return from_base64(entry.value(field, "")).value_or("");
}

// etcd's gateway writes 64-bit numbers as text and omits zeros.
std::uint64_t number(const Json& from, const char* key) {
  return number_from_decimal(from.value(key, "0")).value_or(0);
}

void fetch(http::Client& client, const std::string& path, const Json& body, Json& into) {
  http::Request request;
  request.method = "POST";
  request.url = kEtcdUrl + path;
  request.headers = {"Content-Type: application/json"};
  request.body = body.dump();
  request.deadline = kDeadline;
  request.max_body = 16 << 20;
  client.start(std::move(request), [&into](const http::Result& result) {
    if (result && result->status == 200)
      into = Json::parse(result->body, nullptr, false);
  });
}

Decision decision_from(const Json& json) {
  return {json.value("kind", ""), json.value("member", ""), json.value("rule", ""),
          json.value("outcome", ""), json.value("epoch", std::uint64_t{0})};
}

void read_key(const std::string& key, const Json& value, EtcdAnswer& out) {
  if (key.starts_with("nodes/") || key.starts_with("promises/"))
    out.about_nodes[key] = value.dump();
  if (key == "founded")
    out.founded = true;
  if (key == "remover")
    out.remover = value.value("member", "");
  if (key == "record")
    out.record = decision_from(value);
  if (key.rfind("history/", 0) == 0)
    out.history.push_back(decision_from(value));
}

EtcdAnswer answer_from(const Json& status, const Json& list, const Json& keys,
                       const std::string& prefix) {
  EtcdAnswer out;
  out.cluster = number(status["header"], "cluster_id");
  out.self = number(status["header"], "member_id");
  out.leader = number(status, "leader");
  for (const Json& member : list.value("members", Json::array()))
    out.members.push_back(
        {number(member, "ID"), member.value("name", ""), member.value("isLearner", false)});
  if (!keys.contains("header"))
    return out;
  out.revision = number(keys["header"], "revision");
  for (const Json& entry : keys.value("kvs", Json::array())) {
    const Json value = Json::parse(decoded(entry, "value"), nullptr, false);
    if (value.is_object())
      read_key(decoded(entry, "key").substr(prefix.size()), value, out);
  }
  std::sort(out.history.begin(), out.history.end(),
            [](const Decision& a, const Decision& b) { return a.epoch < b.epoch; });
  return out;
}

// The key lists the names of the standbys with commas between them.
std::set<std::string> standbys_in(const std::string& value) {
  const Json sync = Json::parse(value, nullptr, false);
  if (!sync.is_object() || !sync.contains("sync_standby") || !sync["sync_standby"].is_string())
    return {};
  std::set<std::string> standbys;
  std::istringstream names(sync["sync_standby"].get<std::string>());
  for (std::string name; std::getline(names, name, ',');)
    standbys.insert(name);
  return standbys;
}

void read_keys_of_patroni(const Json& range, const std::string& prefix, EtcdAnswer& out) {
  for (const Json& entry : range.value("kvs", Json::array())) {
    const std::string key = decoded(entry, "key").substr(prefix.size());
    out.about_nodes[key] = decoded(entry, "value");
    if (key == "sync")
      out.synchronous = standbys_in(out.about_nodes[key]);
  }
}

}  // namespace

const EtcdMember* EtcdAnswer::find(std::uint64_t id) const {
  const auto found = std::find_if(members.begin(), members.end(),
                                  [id](const EtcdMember& member) { return member.id == id; });
  return found == members.end() ? nullptr : &*found;
}

std::optional<EtcdAnswer> ask_etcd(http::Client& client, const std::string& app) {
  const std::string prefix = "/fluxpg/" + app + "/";
  const std::string end = "/fluxpg/" + app + "0";  // '0' is the next character after '/'
  const std::string service = "/service/" + app + "/";
  Json range = {{"key", to_base64(prefix)}, {"range_end", to_base64(end)}};
  Json status;
  Json list = Json::object();
  Json confirmed;
  Json local;
  Json patroni = Json::object();
  fetch(client, "/v3/maintenance/status", Json::object(), status);
  fetch(client, "/v3/cluster/member/list", {{"linearizable", false}}, list);
  fetch(client, "/v3/kv/range", range, confirmed);
  // This range has members/, status and sync.
  fetch(client, "/v3/kv/range",
        {{"key", to_base64(service + "members/")}, {"range_end", to_base64(service + "t")}},
        patroni);
  range["serializable"] = true;
  fetch(client, "/v3/kv/range", range, local);
  client.run_until_idle();
  // A learner tells its status, but refuses the list.
  if (!status.contains("header") || !(list.contains("members") || status.contains("isLearner")))
    return std::nullopt;
  try {
    EtcdAnswer out =
        answer_from(status, list, confirmed.contains("header") ? confirmed : local, prefix);
    out.by_quorum =
        list.contains("members") && confirmed.contains("header") && patroni.contains("header");
    read_keys_of_patroni(patroni, service, out);
    return out;
  } catch (const Json::exception&) {  // a field has another type than expected
    return std::nullopt;
  }
}

std::optional<PatroniAnswer> ask_patroni(http::Client& client) {
  std::optional<PatroniAnswer> out;
  http::Request request;
  request.url = std::string(kPatroniUrl) + "/patroni";
  request.deadline = kDeadline;
  client.start(std::move(request), [&out](const http::Result& result) {
    const Json answer = result ? Json::parse(result->body, nullptr, false) : Json();
    const auto text = [&answer](const char* key) {
      return answer.contains(key) && answer[key].is_string() ? answer[key].get<std::string>() : "";
    };
    if (!answer.is_object())
      return;
    out = {text("role"), text("database_system_identifier"), text("state") == "running"};
    if (out->role == "master")
      out->role = "primary";
  });
  client.run_until_idle();
  return out;
}

std::string hex(std::uint64_t id) {
  std::array<char, 17> text{};
  std::snprintf(text.data(), text.size(), "%llx", static_cast<unsigned long long>(id));
  return text.data();
}

}  // namespace fluxpg::harness
