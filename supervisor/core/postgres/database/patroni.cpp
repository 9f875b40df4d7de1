#include "supervisor/core/postgres/database/patroni.hpp"

#include "base/guard.hpp"
#include "supervisor/core/etcd/member/etcd_member.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kDatabaseWait = seconds(20);  // the first founder creates the database within this time; then any node may
constexpr Duration kEtcdStarts = seconds(10);
constexpr Duration kStartAgain = seconds(5);

// True if this node is outside etcd's member list. Its PostgreSQL uses the voters' etcd, and it never creates the database.
bool is_guest(const Observation& observed) {
  const bool joins = observed.state.is<life::Unattached>() || observed.state.is<life::Promised>();
  return joins && !observed.host.etcd_data && observed.view.founded() && holds(Guard::kGuests);
}

}  // namespace

void Patroni::tick(const Now& now, const Observation& observed, bool by_name, Effects& out) {
  const EtcdView& view = observed.view;
  const bool down = observed.host.patroni.is_down();
  if (!observed.config.runs_patroni || !observed.host_known || observed.stopping || observed.state.left()) return;
  const bool guest = is_guest(observed);
  if (!observed.host.unreadable.empty() || !(observed.state.cluster() || guest) || !view.list_is_current(now)) return;
  // Patroni prefers this node's own etcd. If that one still starts, Patroni would choose another and stay there.
  const bool leaderless = observed.leaderless_since != kNever && now.boot - observed.leaderless_since < kEtcdStarts;
  if (down && observed.host.etcd_data && leaderless) return;
  if (member_since_ == kNever && !guest) member_since_ = now.boot;
  // Patroni writes its configuration to etcd when it first holds the leader key.
  const bool kept = view.founded() && view.founded()->database;
  const bool first = view.patroni_initialized() || (leads_or_makes_database(observed) && (kept || !guest));
  if (!first && (kept || guest || now.boot - member_since_ < kDatabaseWait)) return;
  RunPatroni wanted{
      patroni_hosts(observed), kept && view.database().empty() ? view.founded()->database->system_id : view.database(), by_name, {}};
  if (wanted.etcd_hosts.empty()) return;
  const bool settings_work = observed.settings && observed.settings->error.empty();
  if (view.patroni_initialized()) wanted.parameters = wanted_.parameters;  // no longer used, and no reason to reload Patroni
  if (!view.patroni_initialized() && settings_work) wanted.parameters = observed.config.postgres_settings;
  if (wanted == wanted_ && (!down || now.boot < retry_at_)) return;
  wanted_ = wanted;
  retry_at_ = now.boot + kStartAgain;
  out.push(std::move(wanted));
}

}  // namespace fluxpg::supervisor
