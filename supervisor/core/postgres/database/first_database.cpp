#include "supervisor/core/postgres/database/first_database.hpp"

#include <algorithm>
#include <utility>

#include "supervisor/core/observation/best_copy.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kTellRestoreEvery = seconds(5);

// In its own cluster, only Patroni's key proves a database. A node may announce one that it is
// still making, and delete it again if that fails.
bool meets_database(const Observation& observed) {
  if (observed.state.cluster() || observed.view.founded())
    return !observed.view.database().empty();
  const auto has_one = [](const auto& other) {
    return other.second.info.cluster && !other.second.info.system_id.empty();
  };
  return std::ranges::any_of(observed.gossip.members(), has_one);
}

bool founded_cluster_lacks_one(const Now& now, const Observation& observed) {
  const EtcdView& view = observed.view;
  const bool is_founded_without =
      view.founded() && view.list_is_current(now) && kept_copy(view) == nullptr;
  return is_founded_without && view.database().empty() && !observed.host.postgres_data;
}

}  // namespace

void FirstDatabase::tick(const Now& now, const Observation& observed, bool founders_lack_one,
                         Effects& out) {
  wait_.reset();
  needs_look_ = false;
  if (!observed.config.runs_patroni)
    return;
  // Gossip forgets dead nodes, and so does a restart.
  if (!observed.state.has_met_database && meets_database(observed)) {
    NodeState next = observed.state;
    next.has_met_database = true;
    out.become(std::move(next));
  }
  // The order must not outlast its database, or it would replace that one after its loss.
  if (!observed.view.database().empty() && observed.view.list_is_current(now))
    has_order_ = false;
  if (!founders_lack_one && !founded_cluster_lacks_one(now, observed))
    return;

  const DatabaseChoice choice = choose_database(now, observed);
  if (const auto* wait = std::get_if<DatabaseWait>(&choice))
    wait_ = *wait;
  const FirstDatabaseSettings& settings = observed.config.first_database;
  needs_look_ = !settings.restores;
  if (std::holds_alternative<RestoreDatabase>(choice) && !settings.restores && !founders_lack_one)
    tell_of_restore(now, observed, out);
}

// Nobody has asked for this restore, and the lost nodes may have had later commits.
void FirstDatabase::tell_of_restore(const Now& now, const Observation& observed, Effects& out) {
  if (now.boot < tell_at_ || !observed.past.repository || !observed.view.losses().empty())
    return;
  tell_at_ = now.boot + kTellRestoreEvery;
  const CopySeen end = observed.past.repository->end.value_or(CopySeen{});
  const record::Loss loss{unix_ms(end.last_commit), unix_ms(now.wall)};
  out.ask(ViewChange{}, observed.view.voter(), note_of(loss, observed.config.app),
          kTellRestoreEvery);
}

void FirstDatabase::take_order(Effects& out) {
  if (!wait_ || !operator_may_end(*wait_))
    return out.warn("an operator's order for a new database is ignored, because none is awaited");
  out.warn("an operator says that a new database may be made");
  has_order_ = true;
}

}  // namespace fluxpg::supervisor
