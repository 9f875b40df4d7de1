// Faults of PostgreSQL and Patroni. Without simulated replication they do nothing.
#include "simulation/faults/fault_effects.hpp"
#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace {

using Moment = Replication::Moment;
using Hindrance = Replication::Hindrance;
using Standstill = Replication::Standstill;
using Effect = void (*)(Sim&, std::size_t, Duration);

constexpr Duration kMomentComesWithin = minutes(2);

void power_off(Sim& sim, std::size_t host, Duration lasts) {
  sim.vanish(host), start_again(sim, host, lasts);
}
void freeze(Sim& sim, std::size_t host, Duration lasts) {
  sim.pause(host), go_on(sim, host, lasts);
}
void kill_postgres(Sim& sim, std::size_t host, Duration /*lasts*/) {
  sim.replication()->kill_postgres(host);
}
void hold_replay(Sim& sim, std::size_t host, Duration lasts) {
  sim.replication()->hold_replay(host, lasts);
}
void switch_over(Sim& sim, std::size_t host, Duration /*lasts*/) {
  sim.replication()->switch_over(host);
}

void hang_patroni(Sim& sim, std::size_t host, Duration lasts) {
  sim.trace(host, "its Patroni's loop hangs");
  sim.replication()->hang_patroni(host, lasts);
}

void sicken(Sim& sim, std::size_t host, Duration lasts) {
  sim.replication()->sicken(host, lasts);
}
void doubt(Sim& sim, std::size_t host, Duration lasts) {
  sim.replication()->doubt(host, lasts);
}

void fill_disk(Sim& sim, std::size_t host, Duration lasts) {
  sim.replication()->fill_disk(host, lasts);
}
void change_setting(Sim& sim, std::size_t /*host*/, Duration /*lasts*/) {
  sim.replication()->change_setting();
}
void change_secret(Sim& sim, std::size_t /*host*/, Duration /*lasts*/) {
  sim.replication()->change_secret();
}
void change_password(Sim& sim, std::size_t /*host*/, Duration lasts) {
  sim.replication()->change_password(lasts);
}
void mistype_password(Sim& sim, std::size_t host, Duration lasts) {
  sim.replication()->mistype_password(host, lasts);
}
void alter_role(Sim& sim, std::size_t /*host*/, Duration /*lasts*/) {
  sim.replication()->alter_role_of_replication();
}
void slow_restart(Sim& sim, std::size_t host, Duration lasts) {
  sim.replication()->slow_restart(host, lasts);
}

void change_to_bad_setting(Sim& sim, std::size_t /*host*/, Duration /*lasts*/) {
  sim.replication()->change_to_bad_setting();
}
template <Replication::Damage kDamage = Replication::Damage::kTable>
void damage_pages(Sim& sim, std::size_t host, Duration /*lasts*/) {
  sim.replication()->damage_pages(host, true, kDamage);
}
void rot_pages(Sim& sim, std::size_t host, Duration /*lasts*/) {
  sim.replication()->damage_pages(host, false);
}
void lose_wal(Sim& sim, std::size_t host, Duration /*lasts*/) {
  sim.replication()->lose_wal(host);
}
void stop_archive(Sim& sim, std::size_t host, Duration lasts) {
  sim.replication()->stop_archive(host, lasts);
}
void run_large_query(Sim& sim, std::size_t host, Duration /*lasts*/) {
  sim.replication()->run_large_query(host);
}
void pile_up_wal(Sim& sim, std::size_t host, Duration lasts) {
  sim.replication()->pile_up_wal(host, lasts);
}
void freeze_process(Sim& sim, std::size_t host, Duration lasts) {
  sim.replication()->freeze_process(host, lasts > seconds(30));
}

template <Hindrance kHindrance>
void hinder(Sim& sim, std::size_t host, Duration /*lasts*/) {
  sim.replication()->hinder(host, kHindrance);
}

template <Standstill kStandstill>
void stand_still(Sim& sim, std::size_t host, Duration /*lasts*/) {
  sim.replication()->bring_to_standstill(host, kStandstill);
}

template <supervisor::Work kWork>
void order(Sim& sim, std::size_t host, Duration /*lasts*/) {
  sim.input(host, supervisor::WorkOrdered{kWork});
}

void hang_disk(Sim& sim, std::size_t host, Duration lasts) {
  if (!sim.host(host).there || sim.host(host).stopped)
    return;
  sicken(sim, host, lasts);
  hang_patroni(sim, host, lasts);
  sim.pause_daemon(host);
  sim.pause_etcd(host);
  go_on(sim, host, lasts);
}

void cut_replication(Sim& sim, std::size_t host, Duration lasts) {
  for (std::size_t peer = 0; peer < sim.hosts(); ++peer) {
    sim.network().cut(host, peer, Service::kPostgres);
    sim.at(lasts, [&sim, host, peer] { sim.network().heal(host, peer, Service::kPostgres); });
  }
}

template <Effect kEffect>
void on_host(Sim& sim, std::size_t host, Duration lasts) {
  if (sim.replication() != nullptr)
    kEffect(sim, host, lasts);
}

template <Effect kEffect>
void on_primary(Sim& sim, std::size_t host, Duration lasts) {
  if (sim.replication() != nullptr)
    kEffect(sim, sim.replication()->primary().value_or(host), lasts);
}

template <Moment kMoment, Effect kEffect>
void at_moment(Sim& sim, std::size_t /*host*/, Duration lasts) {
  if (sim.replication() == nullptr)
    return;
  sim.replication()->when(kMoment, kMomentComesWithin,
                          [&sim, lasts](std::size_t host) { kEffect(sim, host, lasts); });
}

// The primary and a standby with a backlog fail together. Another standby has missed the last
// commits.
void fail_with_backlog(Sim& sim, std::size_t host, Duration lasts) {
  hold_replay(sim, host, lasts + minutes(1));
  sim.at(seconds(1),
         [&sim, behind = other(sim, host)] { cut_replication(sim, behind, seconds(3)); });
  sim.at(seconds(3), [&sim, host, lasts] {
    on_primary<power_off>(sim, host, lasts);
    kill_postgres(sim, host, lasts);
  });
}

}  // namespace

std::vector<FaultKind> faults_of_postgres() {
  return {
      {"postgres-killed", "PostgreSQL dies, and Patroni starts it again", on_host<kill_postgres>},
      {"postgres-cut-off", "the host's PostgreSQL connections are cut: replication stops",
       on_host<cut_replication>},
      {"replay-lags", "the standby flushes WAL, but does not replay it", on_host<hold_replay>},
      {"restart-with-backlog",
       "the primary is lost while a standby restarts with WAL that it has not replayed",
       on_host<fail_with_backlog>},
      {"patroni-hangs", "Patroni's loop hangs; its REST API and PostgreSQL continue",
       on_host<hang_patroni>},
      {"switchover", "an operator requests a switchover to this node", on_host<switch_over>},
      {"switchover-ordered", "an operator runs fluxpgctl switchover on this node",
       on_host<order<supervisor::Work::kSwitchover>>},
      {"restart-ordered", "an operator runs fluxpgctl restart on this node",
       on_host<order<supervisor::Work::kRestart>>},
      {"setting-changes", "all nodes get a setting that needs a restart", on_host<change_setting>},
      {"secret-changes", "all nodes must restart twice for a new secret", on_host<change_secret>},
      {"password-changes", "the nodes get a new password, one by one", on_host<change_password>},
      {"password-mistyped", "only the primary has a new password, for a while",
       on_primary<mistype_password>},
      {"role-altered", "a user takes a right from the role of replication", on_host<alter_role>},
      {"restart-is-slow", "the next planned restart of the node's PostgreSQL takes this long",
       on_host<slow_restart>},
      {"setting-is-bad", "all nodes get a setting with which PostgreSQL does not start",
       on_host<change_to_bad_setting>},
      {"lock-file-left", "PostgreSQL dies, and does not start until a file is cleared",
       on_host<hinder<Hindrance::kLeftover>>},
      {"orphan-left", "PostgreSQL dies, and does not start until all its processes are ended",
       on_host<hinder<Hindrance::kOrphan>>},
      {"database-broken", "PostgreSQL dies, and does not start with this data",
       on_host<hinder<Hindrance::kDamage>>},
      {"never-starts", "PostgreSQL dies, and does not start with new data either",
       on_host<hinder<Hindrance::kCurse>>},
      {"process-stopped", "one process of PostgreSQL is stopped; for more than 30 s: by a debugger",
       on_host<freeze_process>},
      {"pages-damaged", "a table on this node has a damaged page", on_host<damage_pages<>>},
      {"primary-damaged", "a table on the primary has a damaged page", on_primary<damage_pages<>>},
      {"index-damaged", "an index on this node has a damaged page",
       on_host<damage_pages<Replication::Damage::kIndex>>},
      {"map-damaged", "a visibility map on this node has a damaged page",
       on_host<damage_pages<Replication::Damage::kMap>>},
      {"pages-rot", "a table on this node has a damaged page, which no query reads",
       on_host<rot_pages>},
      {"wal-lost", "the primary has deleted the WAL that this standby needs", on_host<lose_wal>},
      {"stuck-until-restart", "the standby stops streaming without any error",
       on_host<stand_still<Standstill::kUntilRestart>>},
      {"stuck-until-rewind", "the same, and a restart does not help",
       on_host<stand_still<Standstill::kUntilRewind>>},
      {"stuck-until-clone", "the same, and only a new copy helps",
       on_host<stand_still<Standstill::kUntilClone>>},
      {"wal-piles-up", "the node holds 50 MB more WAL each second for each slow or absent standby",
       on_host<pile_up_wal>},
      {"archive-stops", "the backup repository takes none of the primary's WAL",
       on_primary<stop_archive>},
      {"query-fills-disk", "a query on the primary writes temporary files until it is ended",
       on_primary<run_large_query>},
      {"volume-full", "the node's disk is full", on_host<fill_disk>},
      {"primary-full", "the primary's disk is full", on_primary<fill_disk>},
      {"primary-vanishes", "the primary's host loses power, and comes back later",
       on_primary<power_off>},
      {"primary-stopped", "SIGSTOP to all processes of the primary", on_primary<freeze>},
      {"primary-sick", "the primary cannot commit, but its daemon, etcd and Patroni work",
       on_primary<sicken>},
      {"primary-disk-hangs",
       "the primary's commits, daemon, etcd and Patroni's loop hang; its REST API answers",
       on_primary<hang_disk>},
      {"primary-doubted", "all nodes take the primary for sick, although it commits",
       on_primary<doubt>},
      {"winner-hangs-with-its-votes",
       "the next Patroni that has enough votes hangs before it takes the leader key",
       at_moment<Moment::kVotesCounted, hang_patroni>},
      {"winner-stops-before-promotion",
       "the next winner of an election is stopped just before its promotion",
       at_moment<Moment::kTimelineClaimed, freeze>},
      {"winner-cut-off-at-promotion", "the next primary is cut off before a standby follows it",
       at_moment<Moment::kPromoted, cut_off>},
      {"rewind-interrupted", "the next host that rewinds its database loses power",
       at_moment<Moment::kRewinds, power_off>},
  };
}

}  // namespace fluxpg::simulation
