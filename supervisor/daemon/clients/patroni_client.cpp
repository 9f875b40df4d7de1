#include "supervisor/daemon/clients/patroni_client.hpp"

#include <fluxpg/contract.h>

#include <nlohmann/json.hpp>

#include "base/base64.hpp"
#include "base/text.hpp"
#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/os/node_files.hpp"

namespace fluxpg::supervisor::health {
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(SecondOpinion, name, primary, disk, disk_ms,
                                                postmaster_ms)
}  // namespace fluxpg::supervisor::health

namespace fluxpg::daemon {

using supervisor::PostgresSeen;

namespace {

constexpr std::size_t kMaxPatroniAnswer = 256 * 1024;

nlohmann::json list_at(const std::string& body, const char* key) {
  const auto object = nlohmann::json::parse(body, nullptr, false);
  return object.contains(key) && object[key].is_array() ? object[key] : nlohmann::json::array();
}

}  // namespace

PostgresSeen postgres_from_patroni(const std::string& body) {
  PostgresSeen seen;
  const auto answer = nlohmann::json::parse(body, nullptr, false);
  if (!answer.is_object())
    return seen;
  const std::string system_id = text_at(answer, "database_system_identifier");
  if (system_id.size() <= 20 && system_id.find_first_not_of("0123456789") == std::string::npos)
    seen.system_id = system_id;
  if (text_at(answer, "state") != "running")
    return seen;
  const std::string role = text_at(answer, "role");
  // Patroni 3 uses "master", Patroni 4 "primary".
  if (role == "master" || role == "primary")
    seen.role = supervisor::PostgresRole::kPrimary;
  if (role == "replica" || role == "standby_leader")
    seen.role = supervisor::PostgresRole::kReplica;
  return seen;
}

std::optional<supervisor::PostgresPlace> place_from_patroni(const std::string& body) {
  const auto answer = nlohmann::json::parse(body, nullptr, false);
  if (!answer.is_object() || !answer.contains("xlog") || !answer["xlog"].is_object())
    return std::nullopt;
  supervisor::PostgresPlace place = postgres_from_patroni(body);
  const auto number = [](const nlohmann::json& object, const char* key) {
    const auto found = object.find(key);
    return found != object.end() && found->is_number_unsigned() ? found->get<std::uint64_t>() : 0;
  };
  place.timeline = static_cast<std::uint32_t>(number(answer, "timeline"));
  for (const char* key : {"location", "received_location", "replayed_location"})
    place.lsn = std::max(place.lsn, number(answer["xlog"], key));
  return place;
}

std::map<std::string, bool> standbys_from_patroni(const std::string& body) {
  std::map<std::string, bool> standbys;
  for (const auto& sender : list_at(body, "replication")) {
    if (text_at(sender, "state") == "streaming")
      standbys[text_at(sender, "application_name")] |= text_at(sender, "sync_state") != "async";
  }
  return standbys;
}

std::optional<PendingRestarts> pending_from_patroni(const std::string& body) {
  const nlohmann::json members = list_at(body, "members");
  if (members.empty())
    return std::nullopt;
  PendingRestarts pending;
  for (const auto& member : members) {
    if (!member.contains("pending_restart_reason"))
      continue;
    for (const auto& reason : member.at("pending_restart_reason").items())
      pending.insert(lower_case(reason.key()));
  }
  return pending;
}

std::optional<supervisor::health::SecondOpinion> opinion_from(const std::string& body) {
  return value_from_json<nlohmann::json, supervisor::health::SecondOpinion>(body);
}

supervisor::PatroniAnswered outcome_from_patroni(const std::string& node,
                                                 const http::Result& result) {
  using Outcome = supervisor::PatroniAnswered::Outcome;
  if (!result)
    return {Outcome::kFailed, "Patroni on " + node + " did not answer: " + result.error().message};
  if (result->status == 401)
    return {Outcome::kFailed, node + " has another POSTGRES_SUPERUSER_PASSWORD"};
  if (result->body == "restart conditions are not satisfied")
    return {Outcome::kNotNeeded};
  const bool goes_on =
      result->body.ends_with("status unknown") || result->body.ends_with("still starting");
  if (result->status == 200 || goes_on)
    return {Outcome::kAgreed};
  return {Outcome::kFailed, "Patroni on " + node + " says: " + result->body.substr(0, 500)};
}

// This node's Patroni is reached past HAProxy.
http::Request PatroniClient::request(const std::optional<Endpoint>& at, const std::string& path,
                                     Duration deadline) const {
  const PostgresTls tls = postgres_tls(context_.settings);
  http::Request request;
  request.url =
      "https://" +
      (at ? to_text(*at) : "localhost:" + std::to_string(context_.settings.ports.patroni)) + path;
  if (!at)
    request.resolve_to = FLUXPG_PATRONI_ADDRESS;
  request.tls = at ? http::Tls{tls.ca, tls.certificate, tls.key} : http::Tls{tls.ca, "", ""};
  request.deadline = deadline;
  request.max_body = kMaxPatroniAnswer;
  return request;
}

void PatroniClient::ask_state(Duration deadline,
                              std::function<void(const PostgresSeen&)> done) const {
  context_.http.start(request({}, "/patroni", deadline),
                      [done = std::move(done)](const http::Result& result) {
                        done(postgres_from_patroni(result ? result->body : ""));
                      });
}

void PatroniClient::ask_pending_restarts(
    std::function<void(const std::optional<PendingRestarts>&)> done) const {
  context_.http.start(
      request({}, "/cluster", seconds(3)), [done = std::move(done)](const http::Result& result) {
        done(pending_from_patroni(result && result->status == 200 ? result->body : ""));
      });
}

void PatroniClient::ask_opinion(
    const Endpoint& at,
    std::function<void(const std::optional<supervisor::health::SecondOpinion>&)> done) const {
  context_.http.start(request(at, "/vitals", seconds(4)),
                      [done = std::move(done)](const http::Result& result) {
                        done(opinion_from(result ? result->body : ""));
                      });
}

void PatroniClient::handle(const supervisor::AskPostgres& ask) const {
  const auto at = ask.own ? std::nullopt : std::optional(ask.endpoint);
  context_.http.start(request(at, "/patroni", ask.deadline),
                      [&context = context_, id = ask.id](const http::Result& result) {
                        const std::string body = result ? result->body : "";
                        context.feed(supervisor::PostgresReplied{id, place_from_patroni(body),
                                                                 standbys_from_patroni(body)});
                      });
}

void PatroniClient::handle(const supervisor::SwitchOver& order) const {
  post("this node", request({}, "/switchover", supervisor::kStepTakes),
       nlohmann::json{{"leader", order.primary}, {"candidate", order.successor}}.dump());
}

void PatroniClient::handle(const supervisor::RestartPostgres& order) const {
  const auto body = order.if_pending
                        ? nlohmann::json{{"restart_pending", true}}
                        : nlohmann::json{{"timeout", to_ms(supervisor::kStepTakes) / 1000}};
  post(order.node, request(order.patroni, "/restart", supervisor::kStepTakes), body.dump());
}

// Patroni requires a password for changes.
void PatroniClient::post(const std::string& node, http::Request request, std::string body) const {
  const std::string credentials = to_base64("postgres:" + context_.settings.superuser_password);
  request.method = "POST";
  request.headers = {"Content-Type: application/json", "Authorization: Basic " + credentials};
  request.body = std::move(body);
  context_.http.start(std::move(request), [&context = context_, node](const http::Result& result) {
    context.feed(outcome_from_patroni(node, result));
  });
}

}  // namespace fluxpg::daemon
