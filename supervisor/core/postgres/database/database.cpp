#include "supervisor/core/postgres/database/database.hpp"

#include <algorithm>
#include <utility>

#include "supervisor/core/observation/best_copy.hpp"
#include "supervisor/core/postgres/database/own_name.hpp"

namespace fluxpg::supervisor {

// A Patroni that runs is told its new address.
bool Database::may_run_patroni(const Observation& observed, Effects& out) {
  if (patroni_is_held_ || observed.standing(observed.self()) == Standing::kTwin)
    return false;
  if (!observed.host_known)
    return true;
  const std::string name = next_name(observed, cluster());
  if (!name.empty() && !takes_name_) {
    takes_name_ = true;
    out.push(TakeName{name});
  }
  if (observed.host.patroni.is_up())
    return name.empty();
  // Its start would name this older copy as the database, and so end the restore.
  const bool is_restored = cluster().awaits_restore() || restores_instead_of_copy(observed.view);
  if ((is_restored && observed.host.postgres_data) || has_doubtful_kept_copy(observed))
    return false;
  return name.empty() && name_is_used_at(observed, cluster()).empty();
}

void Database::tick(const Now& now, const Observation& observed, bool is_remover, Effects& out) {
  OfCluster& c = of_cluster_;
  c.defaults.tick(now, observed, is_remover, out);
  // Data of an abandoned cluster can be the last copy, and win the election. Then it is the
  // database, and must not wait for a clone.
  if (observed.state.keeps_postgres() && observed.postgres.role == PostgresRole::kPrimary &&
      c.failover.holds_leader_key(observed) && cluster().sync_primary == observed.config.name) {
    NodeState next = observed.state;
    next.clones_postgres = next.must_compare_wal = false;
    out.become(std::move(next));
  }
  c.setup.tick(now, observed, out);
  c.failover.tick(now, observed, out);
  c.failover.clean_up(now, observed, is_remover, out);
  c.standby_wait.tick(now, observed, cluster());
  c.election.tick(now, observed, cluster(), is_remover, out);
  if (c.failover.ready() && may_run_patroni(observed, out))
    c.patroni.tick(now, observed,
                   {c.failover.keys().all_use_names(), c.failover.departures().slot_holders(),
                    c.standby_wait.alone_under()},
                   out);
  if (observed.config.runs_patroni)
    route_clients(now, observed, out);
}

void Database::route_clients(const Now& now, const Observation& observed, Effects& out) {
  auto servers =
      database_servers(now, observed, cluster(),
                       routed_ ? *routed_ : remembered_servers(observed.config, observed.state),
                       failover().departures().nodes());
  if (routed_ && std::ranges::is_permutation(*routed_, servers))
    return;
  routed_ = servers;
  out.push(RouteClients{std::move(servers)});
}

}  // namespace fluxpg::supervisor
