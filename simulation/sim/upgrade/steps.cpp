// The steps of a major upgrade in the simulated replication, and the invariants about them.
#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace {

using supervisor::UpgradeStep;

constexpr Duration kEstimatedPause = seconds(20);
constexpr const char* kOneVersion = "one-version";

Duration longest_time_of(UpgradeStep step) {
  return seconds(step == UpgradeStep::kBuild || step == UpgradeStep::kFetch ? 25 : 2);
}

}  // namespace

// ---- What the daemon sees and says ----

// Until a node wants an upgrade, no agent hears of versions. So the runs without one are not
// slowed down.
bool Replication::plays_upgrade() const {
  return std::ranges::any_of(nodes_,
                             [](const Node& node) { return node.upgrading.wanted_major != 0; });
}

supervisor::UpgradeDiskSeen Replication::upgrade_disk(std::size_t host) const {
  const Node& node = nodes_[host];
  const std::optional<UpgradeWork>& work = node.upgrading.work;
  supervisor::UpgradeDiskSeen disk;
  disk.system_id = place(host).system_id;
  disk.major = disk.system_id.empty() ? 0 : node.lineage.major();
  disk.has_work = work.has_value();
  disk.ready = work && work->is_ready ? work->lineage.system_id : "";
  disk.switching = work && work->is_switching;
  disk.attempts = node.upgrading.attempts;
  return disk;
}

supervisor::UpgradeSettings Replication::upgrade_settings(std::size_t host) const {
  supervisor::UpgradeSettings settings;
  if (!plays_upgrade())
    return settings;
  settings.wanted_major = nodes_[host].upgrading.wanted_major;
  settings.carried = {kOldMajor};
  if (nodes_[host].upgrading.has_new_programs)
    settings.carried.push_back(kNewMajor);
  settings.calm_for = kUpgradeAfter;
  settings.disk = upgrade_disk(host);
  return settings;
}

void Replication::tell_of_upgrade(std::size_t host) {
  if (!plays_upgrade() || !seen_.host(host).daemon)
    return;

  sim_.at(Duration::zero(), [this, host] { sim_.input(host, upgrade_disk(host)); });
}

void Simulation::note_upgrade_stage(std::size_t index) {
  Daemon& daemon = *hosts_[index].daemon;
  const supervisor::ClusterView& view = daemon.agent.view();
  const auto* report = view.part_of<supervisor::UpgradeReport>(view.self());
  if (report == nullptr || report->stage == daemon.upgrade_stage)
    return;
  daemon.upgrade_stage = report->stage;
  trace(index, std::string("its upgrade: ") + to_text(report->stage));
  if (options_.at_upgrade_stage)
    options_.at_upgrade_stage(index, supervisor::UpgradeReport(*report));
}

void Simulation::perform(std::size_t index, const supervisor::SaveUpgradeAttempts& action) {
  CHECK(replication_);
  if (!replication_->upgrading(index).cannot_save)
    replication_->upgrading(index).attempts = action.attempts;
}

void Simulation::perform(std::size_t index, const supervisor::RunUpgradeStep& action) {
  CHECK(replication_);
  replication_->run_upgrade_step(index, action, host_at(action.source.address));
}

// ---- The steps ----

void Replication::end_upgrade_step(std::size_t host) {
  ++nodes_[host].upgrading.step;
  nodes_[host].upgrading.serves = false;
  nodes_[host].upgrading.renews_lease = false;
}

// A step outlives its daemon, but not its container.
void Replication::run_upgrade_step(std::size_t host, const supervisor::RunUpgradeStep& order,
                                   std::size_t source) {
  Upgrading& own = nodes_[host].upgrading;
  end_upgrade_step(host);
  if (order.step == UpgradeStep::kStop || order.step == UpgradeStep::kFetch)
    own.work.emplace();
  if (order.step == UpgradeStep::kStop) {
    check_work(host, true);
    own.renews_lease = true;
    sim_.count("happened: a primary stopped for an upgrade");
    nodes_[host].shuts_down = own.fails != order.step;
    sim_.at(milliseconds(300), [this, host] {
      if (nodes_[host].shuts_down)
        end_patroni(host);
    });
  }
  if (order.step == UpgradeStep::kSwitch && own.work) {
    check_decision();
    if (own.work->lineage.system_id != decided_)
      sim_.violate(kOneVersion, seen_.host(host).name + " switches to an undecided version");
    end_patroni(host);
    own.work->is_switching = true;
  }
  const Duration usual = milliseconds(400) + sim_.random().below(longest_time_of(order.step));
  sim_.at(
      own.takes.contains(order.step) ? own.takes.at(order.step) : usual,
      [=, this, step = own.step, life = seen_.host(host).life] {
        if (nodes_[host].upgrading.step != step)
          return;
        nodes_[host].upgrading.renews_lease = false;
        const bool works = nodes_[host].upgrading.fails != order.step &&
                           complete_upgrade_step(host, order, source);
        sim_.trace(
            host, std::string("its step ") + to_text(order.step) + (works ? " is done" : " fails"));
        if (seen_.host(host).life != life)
          return;
        sim_.input(host, supervisor::UpgradeStepEnded{order.step, works ? "" : "a step has failed",
                                                      kEstimatedPause, upgrade_disk(host)});
      });
}

void Replication::end_patroni(std::size_t host) {
  sim_.host(host).patroni = false;
  stop(host);
}

bool Replication::complete_upgrade_step(std::size_t host, const supervisor::RunUpgradeStep& order,
                                        std::size_t source) {
  Node& node = nodes_[host];
  std::optional<UpgradeWork>& work = node.upgrading.work;
  switch (order.step) {
    case UpgradeStep::kCheck:
    case UpgradeStep::kStop:
      break;
    case UpgradeStep::kBuild:
      if (node.role != Role::kDown)
        return false;
      work = {{std::to_string(7'500'000'000'000'000'000 + ++reigns_),
               {{node.lineage.system_id, node.wal.timeline()}}},
              node.wal};
      work->wal.promote(reigns_, 1);
      node.upgrading.serves = true;
      break;
    case UpgradeStep::kFetch:
      if (source == nodes_.size() || !nodes_[source].upgrading.serves ||
          !connects(host, source, Service::kPostgres))
        return false;
      work = nodes_[source].upgrading.work;
      [[fallthrough]];
    case UpgradeStep::kSeal:
      work->is_ready = true;
      ++complete_copies_[work->lineage.system_id];
      break;
    case UpgradeStep::kSwitch:
      if (work)
        switch_version(host);
      break;
    case UpgradeStep::kDiscard:
      check_decision();
      if (work && work->is_ready)
        --complete_copies_[work->lineage.system_id];
      if (work && work->is_ready && work->lineage.system_id == decided_)
        sim_.violate(kOneVersion, seen_.host(host).name + " deletes the decided version");
      work.reset();
      break;
    case UpgradeStep::kRetire:
      if (!node.data || node.lineage.system_id != order.system_id)
        break;
      end_patroni(host);
      node.upgrading.old_version = seen_.clocks(host).wall;
      drop_data(host);
  }
  return true;
}

void Replication::switch_version(std::size_t host) {
  Node& node = nodes_[host];
  const UpgradeWork work = *std::exchange(node.upgrading.work, std::nullopt);
  drop_data(host);
  node.data = true;
  node.lineage = work.lineage;
  node.wal = work.wal;
  node.flushed = node.replayed = node.wal.end();
  node.upgrading.old_version = seen_.clocks(host).wall;
  sim_.host(host).system_id = node.lineage.system_id;
}

// ---- Invariants ----

// A bootstrap takes a decision back if no node has switched yet.
void Replication::check_decision() {
  const etcd::KeyValue* key = sim_.cluster() == nullptr ? nullptr : store_.find("initialize");
  if (key == nullptr || std::exchange(decided_, key->value) == key->value ||
      !complete_copies_.contains(decided_))
    return;
  sim_.count("happened: an upgrade was decided");
  if (complete_copies_.at(decided_) < (seen_.options().instances == 1 ? 1 : 2))
    sim_.violate(kOneVersion, "the upgrade is decided without two copies of the new version");
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const std::optional<UpgradeWork>& work = nodes_[i].upgrading.work;
    if (!work || work->lineage.system_id != decided_)
      continue;
    if (check_.missing_in(work->wal) > 0 || missing_on(i) > 0)
      sim_.violate(kOneVersion, "the upgrade is decided, although a copy on " + seen_.host(i).name +
                                    " lacks acknowledged commits");
  }
}

void Replication::check_version_of_commit(std::size_t host) {
  if (!complete_copies_.empty() && nodes_[host].lineage.system_id != decided_)
    sim_.violate(kOneVersion, seen_.host(host).name +
                                  " acknowledges a commit on a version that is not the cluster's");
}

}  // namespace fluxpg::simulation
