#include "supervisor/core/postgres/database/database.hpp"

namespace fluxpg::supervisor {

void Database::tick(const Now& now, const Observation& observed, bool is_remover, Effects& out) {
  OfCluster& c = of_cluster_;
  c.defaults.tick(now, observed, is_remover, out);
  c.clone.tick(now, observed, out);
  c.setup.tick(now, observed, out);
  c.failover.tick(now, observed, out);
  if (c.failover.ready()) c.patroni.tick(now, observed, c.failover.keys().all_use_names(), out);
  routes_.tick(now, observed, out);
}

}  // namespace fluxpg::supervisor
