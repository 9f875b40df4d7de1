// Watches this node's PostgreSQL through one session. It notices within milliseconds that the
// server stops or is promoted.
#pragma once

#include <functional>
#include <vector>

#include "supervisor/daemon/postgres/sample.hpp"
#include "supervisor/daemon/postgres/sql_session.hpp"

namespace fluxpg::daemon {

enum class ServerState : std::uint8_t {
  kUnknown,
  kDown,
  kStandby,
  kPrimary
};

class OwnServer {
 public:
  explicit OwnServer(const Context& context);
  // `changed` is called when the state or the version changes, and `sampled` after each answer.
  void when_changed(std::function<void()> changed) { changed_ = std::move(changed); }
  void when_sampled(std::function<void(const supervisor::health::Sample&)> sampled) {
    sampled_ = std::move(sampled);
  }

  ServerState state() const { return state_; }
  bool answers() const { return prepared_; }
  const SqlError& error() const { return error_; }  // of the last attempt, unless it answers
  const supervisor::health::Sample& sample() const { return sample_; }
  std::uint64_t max_connections() const { return sample_.max_connections; }
  // Of a primary; otherwise 0 and empty. The first is RouteReport::changes. The second also changes
  // when the settings are read again.
  std::uint64_t changes() const { return state_ == ServerState::kPrimary ? sample_.changes : 0; }
  std::string version() const {
    return state_ == ServerState::kPrimary
               ? std::to_string(sample_.changes) + " " + sample_.settings_read
               : "";
  }

  // Asks now. With `hurry` it goes on asking, until a call without it.
  void look(bool hurry);
  // Ends the sessions of the read port that are between two transactions, so that their clients
  // connect to a better server.
  void end_idle_readers(std::function<void(std::size_t)> tell_count);

 private:
  void take(const SqlResult& result);
  void become(ServerState state);

  const Context& context_;
  std::function<void()> changed_;
  std::function<void(const supervisor::health::Sample&)> sampled_;
  SqlSession session_;
  ServerState state_ = ServerState::kUnknown;
  supervisor::health::Sample sample_;
  SqlError error_;
  bool prepared_ = false;
  bool hurry_ = false;
  bool asking_ = false;
};

}  // namespace fluxpg::daemon
