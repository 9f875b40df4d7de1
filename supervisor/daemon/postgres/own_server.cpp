#include "supervisor/daemon/postgres/own_server.hpp"

#include <fluxpg/contract.h>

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
  session_.when_lost([this] { prepared_ = false, become(ServerState::kDown); });
}

void OwnServer::look(bool hurry) {
  hurry_ = hurry;
  if (std::exchange(asking_, true))
    return;
  const std::string prepare =
      prepared_ ? "" : "DEALLOCATE ALL; PREPARE vitals AS " + sample_query() + "; ";
  session_.run({prepare + "EXECUTE vitals"}, [this](const SqlResult& result) { take(result); });
}

void OwnServer::take(const SqlResult& result) {
  auto sample = result ? sample_from(*result) : std::nullopt;
  prepared_ = sample.has_value();
  error_ = result ? SqlError{} : result.error();
  if (sample) {
    const std::string before = version();
    sample_ = std::move(*sample);
    const bool is_news = version() != before;
    become(sample_.timeline == 0 ? ServerState::kStandby : ServerState::kPrimary);
    if (is_news)
      changed_();
    sampled_(sample_);
  } else if (!result && result.error().state != "55P03") {  // a lock on a catalog changes no role
    // A server that is only slow, or that refuses this login, may well serve others.
    const SqlError& error = result.error();
    const bool down = (error.kind == SqlError::Kind::kNoConnection && error.state.empty()) ||
                      error.state.starts_with("57P");
    become(down ? ServerState::kDown : ServerState::kUnknown);
  }
  asking_ = hurry_;
  if (!hurry_)
    return;
  context_.later(milliseconds(state_ == ServerState::kStandby ? 40 : 200), [this] {
    asking_ = false;
    look(hurry_);
  });
}

void OwnServer::become(ServerState state) {
  if (std::exchange(state_, state) != state)
    changed_();
}

void OwnServer::end_idle_readers(std::function<void(std::size_t)> tell_count) {
  if (session_.busy())
    return;
  session_.run({"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pg_is_in_recovery() "
                "AND backend_type = 'client backend' AND state = 'idle' AND client_addr IN "
                "('" FLUXPG_FROM_NODES "', '" FLUXPG_FROM_UNTRUSTED_OF_NODES "')"},
               [tell_count = std::move(tell_count)](const SqlResult& ended) {
                 if (ended && !ended->empty())
                   tell_count(ended->size());
               });
}

}  // namespace fluxpg::daemon
