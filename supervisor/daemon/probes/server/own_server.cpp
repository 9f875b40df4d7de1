#include "supervisor/daemon/probes/server/own_server.hpp"

#include <utility>

namespace fluxpg::daemon {

namespace {

// It must see whether other sessions are read-only, so it does not override that.
SqlLogin observer(const Settings& settings) {
  SqlLogin login = own_postgres(settings);
  std::string& options = login["options"];
  constexpr std::string_view kWritable = "-c default_transaction_read_only=off";
  if (const std::size_t at = options.find(kWritable); at != std::string::npos)
    options.erase(at, kWritable.size());
  options += " -c lock_timeout=3s -c jit=off";
  return login;
}

}  // namespace

OwnServer::OwnServer(const Context& context)
    : context_(context), session_(context, observer(context.settings)) {
  if (context.settings.patroni_manage)
    context.feed(told_);  // clients need a route, even if this PostgreSQL never answers
  session_.when_lost([this] {
    prepared_ = false;
    become(ServerState::kDown);
  });
}

std::string OwnServer::version() const {
  return state_ == ServerState::kPrimary
             ? std::to_string(sample_.changes) + " " + sample_.settings_read
             : "";
}

void OwnServer::watch(bool closely) {
  watches_closely_ = closely;
  look();
}

void OwnServer::look() {
  if (asking_)
    return;
  asking_ = true;
  const std::string prepare =
      prepared_ ? "" : "DEALLOCATE ALL; PREPARE vitals AS " + sample_query() + "; ";
  session_.run({prepare + "EXECUTE vitals"}, [this](const SqlResult& result) { take(result); });
}

void OwnServer::take(const SqlResult& result) {
  auto sample = result ? sample_from(*result) : std::nullopt;
  prepared_ = sample.has_value();
  error_ = result ? SqlError{} : result.error();
  if (sample) {
    sample_ = std::move(*sample);
    become(sample_.timeline == 0 ? ServerState::kStandby : ServerState::kPrimary);
    sampled_();
  } else if (!result && result.error().state != "55P03") {  // a lock on a catalog changes no role
    // A server that is only slow, or that refuses this login, may well serve others.
    const SqlError& error = result.error();
    const bool down = (error.kind == SqlError::Kind::kNoConnection && error.state.empty()) ||
                      error.state.starts_with("57P");
    become(down ? ServerState::kDown : ServerState::kUnknown);
  }
  asking_ = watches_closely_;
  if (!watches_closely_)
    return;
  context_.later(milliseconds(state_ == ServerState::kStandby ? 40 : 200), [this] {
    asking_ = false;
    look();
  });
}

void OwnServer::become(ServerState state) {
  state_ = state;
  const supervisor::ServerSeen seen{state, sample_.max_connections, changes(), version()};
  if (seen == told_)
    return;
  told_ = seen;
  context_.feed(seen);
}

}  // namespace fluxpg::daemon
