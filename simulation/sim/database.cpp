// A simple model of Patroni and PostgreSQL: one node creates the database, and the others clone it.
// A node with data of another database is refused. The first node that starts PostgreSQL in a new
// etcd cluster becomes the primary with the data that it has. Later nodes follow it.
#include <algorithm>
#include <tuple>

#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace {
constexpr Duration kStarts = seconds(5);
constexpr Duration kTriesAgain = seconds(5);
constexpr std::uint64_t kWrites = 1000;  // bytes of log that a new primary adds

auto place(const Host& host) {
  return std::tuple(host.timeline, host.lsn);
}
}  // namespace

void Simulation::perform(std::size_t index, const supervisor::RunPatroni& action) {
  if (hosts_[index].is_twin)
    return violate("one-patroni-per-name", "a second node starts Patroni as " + hosts_[index].name);
  const std::string& on_disk = hosts_[index].system_id;
  if (!action.system_id_expected.empty() && !on_disk.empty() &&
      on_disk != action.system_id_expected) {
    return trace(index, "does not start Patroni: its data belongs to another database");
  }
  hosts_[index].patroni_restores = action.restores;
  if (replication_)
    replication_->configure(index, action);
  if (std::exchange(hosts_[index].patroni, true))
    return;
  if (replication_)
    return replication_->start(index);
  const std::uint64_t run = ++hosts_[index].patroni_runs;
  queue_.in(kStarts, [this, index, run] { open_database(index, run); });
}

void Simulation::perform(std::size_t index, const supervisor::StopPatroni&) {
  if (replication_ && hosts_[index].persistent.left())
    replication_->stop_after_leave(index);
  hosts_[index].patroni = false;
  if (replication_)
    replication_->stop(index);
}

void Simulation::perform(std::size_t index, const supervisor::WriteHosts& action) {
  hosts_[index].hosts_file = action.hosts;
  if (replication_)
    replication_->write_hosts(index, action);
}

void Simulation::perform(std::size_t index, const supervisor::RunSetupStep& action) {
  if (options_.run_setup_step)
    options_.run_setup_step(index, action.name);
}

void Simulation::open_database(std::size_t index, std::uint64_t run) {
  Host& host = hosts_[index];
  if (!host.patroni || host.patroni_runs != run)
    return;
  const std::string& app = host.persistent.app;
  const std::string key = record::patroni_initialize_key(app);
  if (cluster() == nullptr || !etcd_.can_commit(*cluster()) || !host.there || host.stopped) {
    return queue_.in(kTriesAgain, [this, index, run] { open_database(index, run); });
  }
  const auto made = cluster()->keys.find(key);
  if (made == cluster()->keys.end()) {
    if (host.system_id.empty() && !host.patroni_restores)
      make_database(index);
    if (host.system_id.empty() && !restore_database(index))
      return queue_.in(kTriesAgain, [this, index, run] { open_database(index, run); });
    etcd_.force_put(now(), cluster()->id, key, host.system_id);
  } else if (!host.system_id.empty() && host.system_id != made->second.value) {
    trace(index, "Patroni ends: its data belongs to another database");
    host.patroni = false;
    return;
  }
  const std::string config = record::patroni_config_key(app);
  if (cluster()->keys.count(config) > 0)
    return follow(index, cluster()->keys.at(key).value);
  if (host.system_id.empty()) {  // there is no primary to clone yet
    return queue_.in(kTriesAgain, [this, index, run] { open_database(index, run); });
  }
  lead(index);
  etcd_.force_put(now(), cluster()->id, config, "{}");
}

void Simulation::lead(std::size_t index) {
  Host& host = hosts_[index];
  for (const Host& other : hosts_) {
    if (other.system_id != host.system_id || place(other) <= place(host))
      continue;
    violate("furthest-copy-leads",
            host.name + " becomes the primary, but the copy of " + other.name + " is newer");
  }
  trace(index, "becomes PostgreSQL's primary");
  postgres_leader_ = index;
  ++host.timeline;
  host.lsn += kWrites;
}

// Copies all data of the primary at once. Only faults cause a lag.
void Simulation::follow(std::size_t index, const std::string& system_id) {
  Host& host = hosts_[index];
  if (host.system_id.empty())
    trace(index, "clones the database");
  host.system_id = system_id;
  for (const Host& other : hosts_) {
    if (other.system_id == system_id && place(other) > place(host))
      host.timeline = other.timeline, host.lsn = other.lsn;
  }
}

void Simulation::make_database(std::size_t index) {
  trace(index, "creates the database");
  for (const Host& other : hosts_) {
    if (!other.system_id.empty())
      violate("one-database",
              hosts_[index].name + " creates a database, but " + other.name + " has one");
  }
  hosts_[index].system_id = std::to_string(7'300'000'000'000'000'000 + ++databases_);
  hosts_[index].timeline = 0;  // becomes 1 when the node becomes the primary
  hosts_[index].lsn = kWrites;
}

void Simulation::make_primary(std::size_t index) {
  for (Host& host : hosts_)
    host.postgres_role = &host == &hosts_[index] ? supervisor::PostgresRole::kPrimary
                                                 : supervisor::PostgresRole::kReplica;
  if (cluster() == nullptr)
    return;
  const auto put = [this](const std::string& key, const std::string& value) {
    etcd_.force_put(now(), cluster()->id, record::patroni_prefix(kApp) + key, value);
  };
  std::string standbys;
  std::size_t quorum = 0;
  for (const Host& host : hosts_) {
    if (host.patroni)
      put("members/" + host.name, "{}");
    if (!host.patroni || &host == &hosts_[index])
      continue;
    if (!standbys.empty())
      standbys += ",", ++quorum;
    standbys += host.name;
  }
  put("leader", hosts_[index].name);
  put("sync", R"({"leader":")" + hosts_[index].name + R"(","sync_standby":")" + standbys +
                  R"(","quorum":)" + std::to_string(quorum) + "}");
}

// Without replication the successor takes over after a moment. That is enough for tests of a leave.
void Simulation::perform(std::size_t index, const supervisor::SwitchOver& action) {
  const auto done = [this, index, life = hosts_[index].life](
                        const supervisor::PatroniAnswered& answer) { feed(index, life, answer); };
  if (replication_)
    return replication_->order_switchover(index, host_called(action.primary),
                                          host_called(action.successor), done);
  queue_.in(seconds(2), [this, index, done, next = host_called(action.successor)] {
    trace(index, "hands the primary role to " + hosts_[next].name);
    make_primary(next);
    done({supervisor::PatroniAnswered::Outcome::kAgreed});
  });
}

void Simulation::perform(std::size_t index, const supervisor::RestartPostgres& action) {
  CHECK(replication_);
  replication_->order_restart(
      index, host_called(action.node), action.if_pending,
      [this, index, life = hosts_[index].life](const auto& answer) { feed(index, life, answer); });
}

void Simulation::perform(std::size_t index, const supervisor::SetDatabaseAside& action) {
  if (!replication_)
    return violate("sound-data-stays", hosts_[index].name);
  hosts_[index].patroni = false;
  replication_->set_aside(index, action.for_good);
  queue_.in(milliseconds(20), [this, index, life = hosts_[index].life] {
    feed(index, life, supervisor::DatabaseSetAside{});
  });
}

void Simulation::perform(std::size_t index, const supervisor::DeleteOldCopy& action) {
  if (replication_ && action.of_old_version)
    return replication_->upgrading(index).old_version.reset();
  replication_ ? replication_->delete_old_copy(index)
               : violate("sound-data-stays", hosts_[index].name);
}

void Simulation::perform(std::size_t index, const supervisor::CompareWal&) {
  if (!replication_)
    return;
  queue_.in(milliseconds(200), [this, index, life = hosts_[index].life] {
    feed(index, life, replication_->compare_wal(index));
  });
}

void Simulation::perform(std::size_t index, const supervisor::GiveFirstAid& action) {
  if (replication_)
    replication_->give_first_aid(index, action.kind);
}

void Simulation::perform(std::size_t index, const supervisor::EndWalReceiver&) {
  if (replication_)
    replication_->end_wal_receiver(index);
  queue_.in(milliseconds(20), [this, index, life = hosts_[index].life] {
    feed(index, life, supervisor::WalReceiverEnded{});
  });
}

}  // namespace fluxpg::simulation
