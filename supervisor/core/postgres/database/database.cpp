#include "supervisor/core/postgres/database/database.hpp"

namespace fluxpg::supervisor {

void Database::tick(const Now& now, const Observation& observed, bool is_remover, Effects& out) {
  OfCluster& c = of_cluster_;
  c.defaults.tick(now, observed, is_remover, out);
  // Data of an abandoned cluster can be the last copy, and win the election. Then it is the database, and must not wait for a clone.
  if (observed.state.clones_postgres && observed.postgres.role == PostgresRole::kPrimary && c.failover.holds_leader_key(observed) &&
      cluster().sync_primary == observed.config.name) {
    NodeState next = observed.state;
    next.clones_postgres = false;
    out.become(std::move(next));
  }
  c.setup.tick(now, observed, out);
  c.failover.tick(now, observed, out);
  if (c.failover.ready()) c.patroni.tick(now, observed, c.failover.keys().all_use_names(), out);
  routes_.tick(now, observed, out);
}

}  // namespace fluxpg::supervisor
