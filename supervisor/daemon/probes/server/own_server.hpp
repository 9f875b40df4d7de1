// Watches this node's PostgreSQL through one session. It notices within milliseconds that the
// server stops or is promoted.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "supervisor/core/interface/findings.hpp"
#include "supervisor/daemon/clients/sql_session.hpp"

namespace fluxpg::daemon {

// Reads the answer to the query for a sample.
std::optional<supervisor::health::Sample> sample_from(const SqlRows& rows);
// Reads a value of synchronous_standby_names.
std::size_t standbys_needed(const std::string& names);

using supervisor::ServerState;

class OwnServer {
 public:
  // The agent gets each change as ServerSeen.
  explicit OwnServer(const Context& context);
  // Called after each answer.
  void when_sampled(std::function<void()> sampled) { sampled_ = std::move(sampled); }

  ServerState state() const { return state_; }
  bool answers() const { return prepared_; }
  const SqlError& error() const { return error_; }  // of the last attempt, unless it answers
  const supervisor::health::Sample& sample() const { return sample_; }
  // As in ServerSeen.
  std::uint64_t changes() const { return state_ == ServerState::kPrimary ? sample_.changes : 0; }
  std::string version() const;

  // Call it once a second.
  void look();
  // Asks now, and with `closely` many times a second, until a call without it.
  void watch(bool closely);

 private:
  void take(const SqlResult& result);
  void become(ServerState state);

  const Context& context_;
  std::function<void()> sampled_ = [] {};
  supervisor::ServerSeen told_;
  SqlSession session_;
  ServerState state_ = ServerState::kUnknown;
  supervisor::health::Sample sample_;
  SqlError error_;
  bool prepared_ = false;
  bool watches_closely_ = false;
  bool asking_ = false;
};

}  // namespace fluxpg::daemon
