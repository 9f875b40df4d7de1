#include "supervisor/daemon/proxy/pool_process.hpp"

#include <utility>

#include "supervisor/daemon/proxy/certificate_pair.hpp"
#include "supervisor/daemon/proxy/haproxy_process.hpp"

namespace fluxpg::runtime {

namespace {

constexpr Duration kReadNodesEvery = seconds(5);
constexpr Duration kReadDatabasesEvery = seconds(20);  // far below autodb_idle_timeout
constexpr Duration kRenewEvery = seconds(2);           // at most; DROP DATABASE waits 5 s for that
constexpr Duration kRenewalWaits = seconds(1);

void ignore_answer(const SqlResult&) {}

}  // namespace

PoolProcess::PoolProcess(const Surroundings& around)
    : around_(around),
      console_(around.context, pool_console(around.context.settings)),
      trouble_(around.context.log, "The pool works again."),
      absent_(is_port_of_cluster(around.context.settings, around.context.settings.pool_port)) {
  console_.when_lost([this] { limits_.clear(); });
  if (!absent_) return;
  const Settings& s = around.context.settings;
  const std::string taken =
      "This node has no pool, because another setting has port " + std::to_string(s.pool_port) + ". Set POOL_PORT to a free one.";
  s.pool_port == Settings{}.pool_port ? around.context.log.write(Level::kWarning, taken) : trouble_.set(taken);
}

bool PoolProcess::write_files(bool older_nodes) {
  const Settings& s = around_.context.settings;
  Trust trust = trust_of(s, around_.self.address, read_file("/proc/net/route").value_or(""));
  trust.nodes = nodes_;
  auto files = pool_files({s.pool_port, trust.rules(), older_nodes});
  const auto own = read_file(kOwnCertificateFile);
  files["server.crt"] = own ? *own : read_file(postgres_tls(s).certificate).value_or("");
  files["server.key"] = own ? *own : read_file(postgres_tls(s).key).value_or("");
  if (files == files_) return true;
  for (const auto& [name, text] : files) {
    if (files_[name] == text) continue;
    const Done written = write_atomically(std::string(kPoolDirectory) + "/" + name, text, 0600, "pgbouncer");
    if (written) continue;
    trouble_.set("The pool cannot be set up: " + written.error());
    files_.clear();
    return false;
  }
  files_ = std::move(files);
  if (std::exchange(older_nodes_, older_nodes) == !older_nodes) other_look_up_ = outdated_ = true;
  if (!other_look_up_) reload();
  return true;
}

void PoolProcess::reload() {
  console_.run({"RELOAD"}, ignore_answer);  // fails before the first start
  limits_.clear();
  set_limits();
}

void PoolProcess::look(std::uint64_t budget, bool older_nodes) {
  budget_ = budget;
  if (absent_ || console_.busy()) return;
  if (!older_nodes_) answered_ = now();  // the first look
  if (files_.empty() || older_nodes != older_nodes_ || now() - nodes_read_ >= kReadNodesEvery) {
    nodes_read_ = now();
    haproxy_socket(around_.context)(kShowNodes, [this](const Expected<std::string, std::string>& table) {
      if (table && std::exchange(nodes_, nodes_in(*table)) != nodes_in(*table)) nodes_read_ = {};
    });
    if (!write_files(older_nodes)) return;
  }
  console_.run({"SHOW POOLS"}, [this](const SqlResult& pools) { take_pools(pools); });
}

void PoolProcess::take_pools(const SqlResult& pools) {
  if (!pools) {
    limits_.clear();
    around_.control.start("pgbouncer", [](const Expected<bool, RpcError>&) {});
    if (now() - answered_ < seconds(15)) return;
    return trouble_.set("PgBouncer does not answer, so port " + std::to_string(around_.context.settings.pool_port) +
                        " does not work. See /var/log/supervisor/pgbouncer.out.log.");
  }
  answered_ = now();
  trouble_.set("");
  sessions_ = sessions_of_pools(*pools);
  set_limits();
  if (now() - databases_read_ < kReadDatabasesEvery) return;
  databases_read_ = now();
  console_.run({"SHOW DATABASES"}, [this, rows = *pools](const SqlResult& databases) {
    if (!databases) return;
    for (const std::string& command : keep_used_databases(rows, *databases)) console_.run({command}, ignore_answer);
  });
}

void PoolProcess::follow(ClientRoute::Mode mode, const RouteReport& primary) {
  if (files_.empty()) return;
  if (std::exchange(mode_, mode) != mode) set_limits();
  if (!primary.settings.empty()) outdated_ = outdates_sessions(std::exchange(database_, primary), primary) || outdated_;
  if (!outdated_ || renewing_ || mode != ClientRoute::Mode::kUse || now() - renewal_began_ < kRenewEvery) return;
  renewing_ = true;
  renewal_began_ = now();
  set_limits();
  renew_sessions();
}

// PgBouncer takes a login that RECONNECT interrupts for a failed server, and refuses clients. So this waits for a moment without one,
// while the pools may not grow.
void PoolProcess::renew_sessions() {
  console_.run({"SHOW POOLS"}, [this](const SqlResult& pools) {
    if (pools && mode_ == ClientRoute::Mode::kUse && now() - renewal_began_ < kRenewalWaits) {
      if (is_logging_in(*pools) || console_.busy()) return around_.context.later(milliseconds(20), [this] { renew_sessions(); });
      if (std::exchange(other_look_up_, false)) {
        reload();
      } else {
        outdated_ = false;
        console_.run({"RECONNECT"}, [this](const SqlResult& done) { outdated_ = outdated_ || !done; });
      }
    }
    renewing_ = false;
    set_limits();
  });
}

void PoolProcess::set_limits() {
  auto wanted = pool_limits(budget_, sessions_, mode_ == ClientRoute::Mode::kHold);
  if (renewing_) wanted["default_pool_size"] = 1;
  for (const auto& [name, value] : wanted) {
    if (limits_.contains(name) && limits_[name] == value) continue;
    limits_[name] = value;
    console_.run({"SET " + name + " = " + std::to_string(value)}, [this](const SqlResult& set) {
      if (!set) limits_.clear();
    });
  }
}

void PoolProcess::end_clients(const std::set<std::string>& peers) {
  if (absent_) return;
  console_.run({"SHOW CLIENTS"}, [this, peers](const SqlResult& clients) {
    constexpr std::size_t kAddress = 5, kPort = 6, kId = 20;
    for (const auto& row : clients.value_or(SqlRows{})) {
      if (row.size() > kId && peers.contains(row[kAddress] + ":" + row[kPort])) console_.run({"KILL_CLIENT " + row[kId]}, ignore_answer);
    }
  });
}

}  // namespace fluxpg::runtime
