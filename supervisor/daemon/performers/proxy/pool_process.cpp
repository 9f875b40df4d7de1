#include "supervisor/daemon/performers/proxy/pool_process.hpp"

#include <fluxpg/contract.h>

#include <utility>

#include "base/ids.hpp"
#include "supervisor/daemon/clients/haproxy_socket.hpp"
#include "supervisor/daemon/performers/proxy/own_certificate.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kReadNodesEvery = seconds(5);

std::uint64_t count_in(const SqlRows& sessions, std::size_t column) {
  return number_from_decimal(sessions.at(0).at(column)).value_or(0);
}

void ignore_answer(const SqlResult&) {}

}  // namespace

bool leaves_primary(const ClientRoute& before, const ClientRoute& now) {
  using Mode = ClientRoute::Mode;
  if (before.mode == Mode::kHold || now.mode == Mode::kHold || before.mode == Mode::kWait)
    return false;
  if (now.mode == Mode::kWait)
    return true;
  if (before.primary.empty() || now.primary.empty())
    return false;  // that etcd cannot be read says nothing about the primary
  return now.primary != before.primary || (before.mode == Mode::kUse && now.mode == Mode::kCheck);
}

PoolProcess::PoolProcess(const Context& context, ProcessControl& control, const Self& self)
    : context_(context),
      control_(control),
      self_(self),
      console_(context, pool_console(context.settings)),
      trouble_(context.log, "The pool works again."),
      absent_(is_port_of_cluster(context.settings, context.settings.pool_port)) {
  if (!absent_)
    return;
  const Settings& s = context.settings;
  const std::string taken = "This node has no pool, because another setting has port " +
                            std::to_string(s.pool_port) + ". Set POOL_PORT to a free one.";
  if (s.pool_port == Settings{}.pool_port) {
    context.log.write(Level::kWarning, taken);
  } else {
    trouble_.set(taken);
  }
}

bool PoolProcess::write_files() {
  const Settings& s = context_.settings;
  Trust trust = trust_of(s, self_.address, read_file("/proc/net/route").value_or(""));
  trust.nodes = nodes_;
  auto files = pool_files({s.pool_port, trust.rules(), mode_, trust.rules_without_tls()});
  files["ca.crt"] = read_file(postgres_tls(s).ca).value_or("");
  files["node.crt"] = read_file(postgres_tls(s).certificate).value_or("");
  files["node.key"] = read_file(postgres_tls(s).key).value_or("");
  const auto own = read_file(kOwnCertificateFile);
  files["server.crt"] = own.value_or(files["node.crt"]);
  files["server.key"] = own.value_or(files["node.key"]);
  if (files == files_)
    return true;
  for (const auto& [name, text] : files) {
    if (files_[name] == text)
      continue;
    const Done written =
        write_atomically(std::string(kPoolDirectory) + "/" + name, text, 0600, "pgbouncer");
    if (written)
      continue;
    trouble_.set("The pool cannot be set up: " + written.error());
    files_.clear();
    return false;
  }
  files_ = std::move(files);
  must_reload_ = true;
  return true;
}

void PoolProcess::keep_running(const supervisor::RunPool& mode) {
  if (absent_ || console_.busy())
    return;
  if (!answered_)
    answered_ = now();
  if (mode != mode_ || files_.empty() || now() - nodes_read_ >= kReadNodesEvery) {
    mode_ = mode;
    nodes_read_ = now();
    haproxy_socket(context_)(kShowNodes, [this](const Expected<std::string, std::string>& table) {
      if (!table || nodes_in(*table) == nodes_)
        return;
      nodes_ = nodes_in(*table);
      nodes_read_ = {};
    });
    if (!write_files())
      return;
  }
  if (must_reload_)
    console_.run({"RELOAD"}, [this](const SqlResult& done) { must_reload_ = !done; });
  console_.run({"SHOW SESSIONS"}, [this](const SqlResult& sessions) { take_sessions(sessions); });
}

void PoolProcess::take_sessions(const SqlResult& sessions) {
  if (!sessions) {
    context_.feed(supervisor::PoolSeen{});
    control_.start(kPoolProgram, [](const Expected<bool, RpcError>&) {});
    if (now() - answered_.value_or(now()) < seconds(15))
      return;
    return trouble_.set("PgBouncer does not answer, so port " +
                        std::to_string(context_.settings.pool_port) +
                        " does not work. See " FLUXPG_LOGS "/pgbouncer.out.log.");
  }
  answered_ = now();
  trouble_.set("");
  const std::uint64_t pinned = count_in(*sessions, kPinned);
  context_.feed(supervisor::PoolSeen{pinned >= count_in(*sessions, kMostPinned) ? pinned : 0});
}

// A client that gives its session back in time waits for the next primary, instead of sending a
// statement to a dead one.
void PoolProcess::follow(const ClientRoute& route) {
  if (!files_.empty() && leaves_primary(route_, route))
    console_.run({"RECONNECT"}, ignore_answer);
  route_ = route;
}

bool PoolProcess::drain(std::uint64_t hold, std::uint64_t open) {
  if (files_.empty())
    return open == 0;
  if (hold != hold_) {
    hold_ = hold;
    has_only_pinned_ = false;
    console_.run({"RECONNECT"}, [this](const SqlResult& done) { hold_ = done ? hold_ : 0; });
  } else if (!has_only_pinned_ && !console_.busy()) {
    console_.run({"SHOW SESSIONS"}, [this, hold, open](const SqlResult& sessions) {
      has_only_pinned_ = sessions && hold == hold_ && count_in(*sessions, kPinned) >= open;
    });
  }
  return open == 0 || has_only_pinned_;
}

void PoolProcess::end_clients(const std::set<std::string>& peers) {
  if (peers.empty())
    return;
  console_.run({"SHOW CLIENTS"}, [this, peers](const SqlResult& clients) {
    constexpr std::size_t kAddress = 5, kPort = 6, kId = 20;
    for (const auto& row : clients.value_or(SqlRows{})) {
      if (row.size() > kId && peers.contains(row[kAddress] + ":" + row[kPort]))
        console_.run({"KILL_CLIENT " + row[kId]}, ignore_answer);
    }
  });
}

void PoolProcess::end_session(const std::string& connection) {
  console_.run({"ABANDON \"" + connection + "\""}, ignore_answer);
}

}  // namespace fluxpg::daemon
