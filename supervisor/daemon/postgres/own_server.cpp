#include "supervisor/daemon/postgres/own_server.hpp"

#include <utility>

namespace fluxpg::runtime {

OwnServer::OwnServer(const Context& context, std::function<void()> changed)
    : context_(context), changed_(std::move(changed)), session_(context, own_postgres(context.settings)) {
  session_.when_lost([this] { become(ServerState::kDown); });
}

void OwnServer::look(bool hurry) {
  hurry_ = hurry;
  if (std::exchange(asking_, true)) return;
  session_.run(
      {"SELECT pg_is_in_recovery(), current_setting('max_connections'), current_setting('fluxpg.changes', true), pg_conf_load_time()"},
      [this](const SqlResult& result) { take(result); });
}

void OwnServer::take(const SqlResult& result) {
  if (result) {
    max_connections_ = number_from_decimal(result->at(0).at(1)).value_or(0);
    const std::string before = version();
    changes_ = number_from_decimal(result->at(0).at(2)).value_or(0);
    settings_read_ = result->at(0).at(3);
    if (version() != before) changed_();
    become(result->at(0).at(0) == "t" ? ServerState::kStandby : ServerState::kPrimary);
  } else {
    // A server that is only slow, or that refuses this login, may well serve others.
    const SqlError& error = result.error();
    const bool down = (error.kind == SqlError::Kind::kNoConnection && error.state.empty()) || error.state.starts_with("57P");
    become(down ? ServerState::kDown : ServerState::kUnknown);
  }
  asking_ = hurry_;
  if (!hurry_) return;
  context_.later(milliseconds(state_ == ServerState::kStandby ? 40 : 200), [this] {
    asking_ = false;
    look(hurry_);
  });
}

void OwnServer::become(ServerState state) {
  if (std::exchange(state_, state) != state) changed_();
}

void OwnServer::end_idle_readers() {
  if (session_.busy()) return;
  session_.run({"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pg_is_in_recovery() "
                "AND backend_type = 'client backend' AND state = 'idle' AND client_addr IN ('127.0.0.2', '127.0.0.4')"},
               [](const SqlResult&) {});
}

}  // namespace fluxpg::runtime
