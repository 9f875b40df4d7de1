// What keeps a simulated PostgreSQL from starting or wears it out, and the invariants about the remedies.
#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace vitals = runtime::vitals;

namespace {
constexpr Duration kErrorLasts = seconds(10);
constexpr Duration kSearchTakes = seconds(3);
constexpr std::uint64_t kVolume = 10'000 * vitals::kMb;
constexpr std::uint64_t kWalOfASecond = 100 * vitals::kMb;  // while it piles up
}  // namespace

void Replication::hinder(std::size_t host, Hindrance hindrance) {
  Node& node = nodes_[host];
  if (!node.data || node.hindrance != Hindrance::kNone) return;
  kill_postgres(host);
  node.hindrance = hindrance;
  node.hindrance_id = ++ailments_;
  node.fails = {};
}

void Replication::damage_pages(std::size_t host) {
  if (nodes_[host].data && nodes_[host].damage_id == 0) nodes_[host].damage_id = ++ailments_;
}

void Replication::change_to_bad_setting() {
  change_setting();
  setting_is_bad_ = true;
}

void Replication::give_first_aid(std::size_t host, supervisor::GiveFirstAid::Kind kind) {
  using Aid = supervisor::GiveFirstAid::Kind;
  Node& node = nodes_[host];
  sim_.count("happened: first aid");
  node.fails = {};
  if (kind == Aid::kKillPatroni) {
    if (!node.patroni) return;
    if (node.rewinds) drop_data(host);
    node.busy = node.promotes = false;
    node.loops_from = sim_.now();
    ++node.life;
    return plan_loop(host, seconds(2));
  }
  if (node.hindrance == Hindrance::kLeftover || (node.hindrance == Hindrance::kOrphan && kind == Aid::kRestart))
    node.hindrance = Hindrance::kNone;
  if (kind == Aid::kClear) return void(node.is_frozen = node.is_frozen && node.stays_frozen);
  if (node.is_frozen && node.role != Role::kDown) check_work(host, false);
  sim_.host(host).patroni = false;
  stop(host);
}

// The logs are wrong on purpose: they take each hindrance for damage.
void Replication::tell_of_data(std::size_t host) {
  Node& node = nodes_[host];
  supervisor::DataSeen seen;
  seen.database_works = node.receives || node.role == Role::kPrimary;
  const bool fails = node.hindrance != Hindrance::kNone && node.data && node.role == Role::kDown;
  if (node.fails.holds_for(fails, sim_.now(), kErrorLasts))
    seen.failure = seen.database.damage = "error " + std::to_string(node.hindrance_id);
  seen.database_starts = !seen.database_works && !fails;
  node.on_trial = node.on_trial && !seen.database_works;
  seen.database.never_worked = node.on_trial;
  sim_.input(host, seen);
}

void Replication::check_repair(std::size_t host) {
  const Node& node = nodes_[host];
  const std::string& name = seen_.host(host).name;
  if (seen_.host(host).persistent.clones_postgres) return;
  const bool is_broken = node.hindrance == Hindrance::kDamage || node.hindrance == Hindrance::kCurse;
  if (!is_broken && node.damage_id == 0 && sim_.now() - faults_ended_at_ > seconds(10))
    return sim_.violate("sound-data-stays", name + " sets a sound database aside");
  if (is_broken && node.on_trial) return sim_.violate("remedy-once", name + " replaces a database that has never worked");
  const auto source = store_.read().leader;
  if (!is_broken && source && nodes_[*source].damage_id != 0 && nodes_[*source].damage_id < node.damage_id)
    sim_.violate("sound-data-stays", name + " gives up its copy for a damaged one");
}

// Each damage that is heard of starts a search, which finds this node's own at once.
void Replication::report_pages(std::size_t host, vitals::Report& report) {
  Node& node = nodes_[host];
  const std::vector<std::uint64_t> heard = seen_.host(host).daemon->agent.vitals().damage_ids();
  if (node.role == Role::kDown) node.searched_for.clear(), node.searches_for.clear();
  if (node.role != Role::kDown && node.searches_for != heard) node.searches_for = heard, node.search_ends = sim_.now() + kSearchTakes;
  if (sim_.now() >= node.search_ends) node.searched_for = node.searches_for;
  report.damage_id = node.damage_id;
  report.damaged = node.damage_id == 0 ? "" : "a table";
  if (node.damage_id == 0) report.verified_for = node.searched_for;
}

void Replication::report_room(std::size_t host, vitals::Report& report) {
  Node& node = nodes_[host];
  const bool is_full = sim_.now() < node.full_until;
  node.held_wal = node.budget.wal_gives_way || sim_.now() >= node.wal_piles_until ? 0 : node.held_wal + kWalOfASecond;
  const vitals::Space space{kVolume, is_full ? 0 : kVolume / 4 - std::min(kVolume / 4, node.held_wal), 0};
  const std::uint64_t lacked = node.budget.lacks;
  node.budget = vitals::budget_of(space, {node.held_wal}, node.budget);
  if (node.budget.lacks != 0 && lacked == 0 && !is_full)
    sim_.violate("writes-come-first", seen_.host(host).name + " is full of WAL that it holds");
  report.lacks_mb = node.budget.lacks / vitals::kMb;
  report.has_margin = vitals::has_margin(space);
  report.roomy = vitals::is_roomy(space);
}

}  // namespace fluxpg::simulation
