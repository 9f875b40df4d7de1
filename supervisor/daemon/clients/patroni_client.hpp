// Asks Patroni's REST API, on this node or another one, and reads its answers.
#pragma once

#include <set>
#include <string>

#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

using PendingRestarts = std::set<std::string>;  // the settings for which some member needs one

// An endpoint of nullopt stands for this node. A callback gets an empty value if Patroni does not
// answer.
class PatroniClient {
 public:
  explicit PatroniClient(const Context& context) : context_(context) {}

  void ask_state(Duration deadline,
                 std::function<void(const supervisor::PostgresSeen&)> done) const;
  void ask_pending_restarts(std::function<void(const std::optional<PendingRestarts>&)> done) const;
  void ask_opinion(
      const Endpoint& at,
      std::function<void(const std::optional<supervisor::health::SecondOpinion>&)> done) const;
  // The agent gets these answers.
  void handle(const supervisor::AskPostgres& ask) const;
  void handle(const supervisor::SwitchOver& order) const;
  void handle(const supervisor::RestartPostgres& order) const;

 private:
  http::Request request(const std::optional<Endpoint>& at, const std::string& path,
                        Duration deadline) const;
  void post(const std::string& node, http::Request request, std::string body) const;

  const Context& context_;
};

// Reads Patroni's GET /patroni. The role is only set while PostgreSQL runs.
supervisor::PostgresSeen postgres_from_patroni(const std::string& body);

// Reads how far PostgreSQL's data goes; nullopt if the answer lacks it.
std::optional<supervisor::PostgresPlace> place_from_patroni(const std::string& body);

std::map<std::string, bool> standbys_from_patroni(const std::string& body);  // see PostgresReplied
std::optional<PendingRestarts> pending_from_patroni(const std::string& body);  // GET /cluster
std::optional<supervisor::health::SecondOpinion> opinion_from(const std::string& body);
// Reads the answer to a switchover or a restart.
supervisor::PatroniAnswered outcome_from_patroni(const std::string& node,
                                                 const http::Result& result);

}  // namespace fluxpg::daemon
