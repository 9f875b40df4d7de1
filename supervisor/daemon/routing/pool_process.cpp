#include "supervisor/daemon/routing/pool_process.hpp"

#include <utility>

#include "supervisor/daemon/config/weak_secret.hpp"
#include "supervisor/daemon/platform/interfaces.hpp"

namespace fluxpg::runtime {

PoolProcess::PoolProcess(const Surroundings& around)
    : around_(around),
      console_(around.context, {{"host", "/var/run/postgresql"},
                                {"port", std::to_string(around.context.settings.pool_port)},
                                {"user", "fluxpgd"},
                                {"dbname", "pgbouncer"},
                                {"options", ""}}),  // overrides PGOPTIONS
      trouble_(around.context.log, "The pool works again."),
      answered_(around.context.now().boot) {
  console_.when_lost([this] { limits_.clear(); });
  const Settings& s = around.context.settings;
  const gossip::Ports& p = s.ports;
  for (const std::uint16_t port : {p.postgres, p.patroni, p.etcd_client, p.etcd_peer, p.gossip, s.primary_port, s.replica_port})
    absent_ = absent_ || port == s.pool_port;
  if (!absent_) return;
  const std::string taken =
      "This node has no pool, because another setting has port " + std::to_string(s.pool_port) + ". Set POOL_PORT to a free one.";
  s.pool_port == Settings{}.pool_port ? around.context.log.write(Level::kWarning, taken) : trouble_.set(taken);
}

bool PoolProcess::write_files(bool local_logins) {
  const Settings& s = around_.context.settings;
  const std::string anybody = is_public(around_.self.address) ? default_gateway(read_file("/proc/net/route").value_or("")) : "";
  const PostgresTls tls = postgres_tls(s);
  for (const auto& [name, text] :
       pool_files({s.pool_port, s.ports.postgres, tls.certificate, tls.key, s.trusted_networks, anybody, local_logins})) {
    const Done written = write_atomically(std::string(kPoolDirectory) + "/" + name, text, 0644);
    if (written) continue;
    trouble_.set("The pool cannot be set up: " + written.error());
    return false;
  }
  local_logins_ = local_logins;
  limits_.clear();
  console_.run({"RELOAD"}, [](const SqlResult&) {});  // fails before the first start
  return true;
}

void PoolProcess::look(std::uint64_t budget, bool primary_has_no_pool) {
  budget_ = budget;
  if (absent_ || console_.busy() || (local_logins_ != primary_has_no_pool && !write_files(primary_has_no_pool))) return;
  console_.run({"SHOW POOLS"}, [this](const SqlResult& pools) { take_pools(pools); });
}

void PoolProcess::take_pools(const SqlResult& pools) {
  const TimePoint now = around_.context.now().boot;
  if (!pools) {
    limits_.clear();
    around_.control.start("pgbouncer", [](const Expected<bool, RpcError>&) {});
    if (now - answered_ < seconds(15)) return;
    return trouble_.set("PgBouncer does not answer, so port " + std::to_string(around_.context.settings.pool_port) +
                        " does not work. See /var/log/supervisor/pgbouncer.out.log.");
  }
  answered_ = now;
  trouble_.set("");
  sessions_ = sessions_of_pools(*pools);
  set_limits();
}

void PoolProcess::drain(bool wanted) {
  if (std::exchange(drain_, wanted) != wanted && !absent_) set_limits();
}

void PoolProcess::set_limits() {
  for (const auto& [name, value] : pool_limits(budget_, sessions_, drain_)) {
    if (limits_.contains(name) && limits_[name] == value) continue;
    limits_[name] = value;
    console_.run({"SET " + name + " = " + std::to_string(value)}, [this](const SqlResult& set) {
      if (!set) limits_.clear();
    });
  }
}

}  // namespace fluxpg::runtime
