#include "supervisor/daemon/postgres/switchover.hpp"

#include <nlohmann/json.hpp>
#include <utility>

#include "supervisor/daemon/postgres/patroni_answer.hpp"

namespace fluxpg::runtime {

namespace {

using nlohmann::json;
using Outcome = supervisor::SwitchoverAnswered::Outcome;

constexpr std::int64_t kMaxLag = 16 << 20;  // bytes; Patroni waits until the rest is copied
constexpr Duration kLookDeadline = seconds(3);
// Time for a checkpoint, the stop of the old primary, and the promotion of the new one.
constexpr Duration kSwitchoverDeadline = seconds(60);

// An unknown lag means that Patroni has not heard from this member lately.
std::int64_t lag_of(const json& member) {
  const auto found = member.find("lag");
  return found != member.end() && found->is_number_integer() ? found->get<std::int64_t>() : kMaxLag + 1;
}

}  // namespace

std::optional<std::string> switchover_candidate(const std::string& body, const std::string& leader) {
  const json answer = json::parse(body, nullptr, false);
  if (!answer.is_object() || !answer.contains("members") || !answer["members"].is_array()) return std::nullopt;
  std::optional<std::string> best;
  std::int64_t least = kMaxLag + 1;
  bool best_confirms = false;
  for (const json& member : answer["members"]) {
    if (!member.is_object()) continue;
    const std::string state = text_at(member, "state");
    const std::string role = text_at(member, "role");
    const std::string name = text_at(member, "name");
    const bool able = (state == "running" || state == "streaming") && role != "leader" && role != "standby_leader";
    if (!able || name.empty() || name == leader || lag_of(member) > kMaxLag) continue;
    // With synchronous commit, Patroni only accepts a standby that confirms commits.
    const bool confirms = role == "quorum_standby" || role == "sync_standby";
    if (confirms < best_confirms || (confirms == best_confirms && lag_of(member) >= least)) continue;
    least = lag_of(member);
    best_confirms = confirms;
    best = name;
  }
  return best;
}

void Switchover::begin() {
  if (std::exchange(busy_, true)) return;
  context_.http.start(ask_own_patroni(context_.settings, "/cluster", kLookDeadline),
                      [this](const http::Result& result) { choose(result); });
}

void Switchover::choose(const http::Result& result) {
  if (!result) return end(Outcome::kFailed, "Patroni did not list the possible primaries: " + result.error().message);
  if (result->status != 200)
    return end(Outcome::kFailed, "Patroni did not list the possible primaries: HTTP " + std::to_string(result->status));
  const auto candidate = switchover_candidate(result->body, self_.name);
  if (candidate) return ask(*candidate);
  end(Outcome::kNobody, "this node is PostgreSQL's primary, and no healthy replica could take over");
}

void Switchover::ask(const std::string& candidate) {
  const std::string body = json{{"leader", self_.name}, {"candidate", candidate}}.dump();
  http::Request request = tell_own_patroni(context_.settings, "/switchover", body, kSwitchoverDeadline);
  context_.http.start(std::move(request), [this, candidate](const http::Result& answered) {
    if (!answered) return end(Outcome::kFailed, "no answer to the switchover to " + candidate + ": " + answered.error().message);
    if (answered->status == 200 || answered->status == 202) return end(Outcome::kAgreed, "PostgreSQL's primary moves to " + candidate);
    end(Outcome::kFailed, "Patroni refuses the switchover to " + candidate + ": " + answered->body.substr(0, 200));
  });
}

void Switchover::end(Outcome outcome, std::string text) {
  busy_ = false;
  context_.feed(supervisor::SwitchoverAnswered{outcome, std::move(text)});
}

}  // namespace fluxpg::runtime
