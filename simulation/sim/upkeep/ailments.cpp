// What keeps a simulated PostgreSQL from starting or wears it out, and the invariants about the
// remedies.
#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace health = supervisor::health;

namespace {
constexpr Duration kErrorLasts = seconds(10);
constexpr Duration kSearchTakes = seconds(3);
constexpr Duration kRebuildTakes = seconds(2);
}  // namespace

void Replication::hinder(std::size_t host, Hindrance hindrance) {
  Node& node = nodes_[host];
  if (!node.data || node.hindrance != Hindrance::kNone)
    return;
  kill_postgres(host);
  node.hindrance = hindrance;
  node.hindrance_id = ++ailments_;
  node.fails = {};
}

void Replication::damage_pages(std::size_t host, bool noticed, Damage kind) {
  Node& node = nodes_[host];
  if (!node.data || node.damage_id != 0)
    return;
  node.damage_id = ++ailments_;
  node.damage = kind;
  node.damage_is_known = noticed;
}

void Replication::lose_wal(std::size_t host) {
  if (!nodes_[host].data || nodes_[host].role == Role::kPrimary)
    return;
  nodes_[host].lacks_wal = true;
  end_wal_receiver(host);
}

void Replication::bring_to_standstill(std::size_t host, Standstill standstill) {
  if (!nodes_[host].receives || nodes_[host].on_trial)
    return;
  nodes_[host].standstill = standstill;
  end_wal_receiver(host);
}

supervisor::ReplicaSeen Replication::compare_wal(std::size_t host) {
  using Fit = supervisor::ReplicaSeen::Fit;
  Node& node = nodes_[host];
  const auto leader =
      sim_.cluster() != nullptr && store_.etcd_for(host) ? store_.read().leader : std::nullopt;
  if (!leader || *leader == host || !reaches_primary(host, *leader))
    return {"no connection"};
  const Wal& source = nodes_[*leader].wal;
  node.was_unfit = node.data && !source.contains(node.wal);
  if (node.was_unfit)
    return {"", source.timeline() == node.wal.timeline() ? Fit::kHasDiverged : Fit::kCanRewind,
            true};
  if (node.lacks_wal)
    return {"", Fit::kWalIsGone};
  return {"", node.standstill == Standstill::kUntilRewind ? Fit::kCanRewind : Fit::kFits};
}

void Replication::rewind_for_agent(std::size_t host) {
  Node& node = nodes_[host];
  sim_.count("happened: the agent had a standby rewound");
  if (node.damage_id == 0 && !has_sound_copy_beside(host))
    sim_.violate("sound-data-stays",
                 seen_.host(host).name + " rewinds the only copy without damaged pages");
  if (node.standstill == Standstill::kUntilRewind)
    node.standstill = Standstill::kNone;
}

void Replication::note_request_for_sound_copy(std::size_t host) {
  if (!seen_.host(host).daemon)
    return;
  const supervisor::ClusterView& view = seen_.host(host).daemon->agent.view();
  const health::Report* own = view.report_of(view.self());
  const std::uint64_t request = own == nullptr ? 0 : own->wants_sound_copy;
  if (request != 0 && request != nodes_[host].wants_sound_copy)
    nodes_[host].asked_at = ++ailments_;
  nodes_[host].wants_sound_copy = request;
}

// Nobody can know of damage that came after the search.
bool Replication::may_pass_for_sound(const Node& copy, std::size_t host) const {
  const std::uint64_t asked_at =
      nodes_[host].wants_sound_copy == 0 ? ailments_ : nodes_[host].asked_at;
  return copy.data && (copy.damage_id == 0 || copy.damage_id > asked_at);
}

bool Replication::has_sound_copy_beside(std::size_t host) const {
  return std::ranges::any_of(nodes_, [&](const Node& node) {
    return &node != &nodes_[host] && may_pass_for_sound(node, host);
  });
}

void Replication::delete_old_copy(std::size_t host) {
  Node& node = nodes_[host];
  if (!std::exchange(node.old_copy, std::nullopt))
    return;
  sim_.count("happened: an old copy was deleted");
  if (!has_sound_copy_beside(host) && !may_pass_for_sound(node, host))
    sim_.violate("sound-data-stays",
                 seen_.host(host).name + " deletes its old copy, although all others are damaged");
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
    if (!node.patroni)
      return;
    if (node.rewinds)
      drop_data(host);
    node.busy = node.promotes = false;
    node.copy_needs.reset();
    node.loops_from = sim_.now();
    ++node.life;
    return plan_loop(host, seconds(2));
  }
  if (node.hindrance == Hindrance::kLeftover ||
      (node.hindrance == Hindrance::kOrphan && kind == Aid::kRestart))
    node.hindrance = Hindrance::kNone;
  if (kind == Aid::kClear)
    return void(node.is_frozen = node.is_frozen && node.stays_frozen);
  if (node.is_frozen && node.role != Role::kDown)
    check_work(host, false);
  if (node.standstill == Standstill::kUntilRestart)
    node.standstill = Standstill::kNone;
  if (kind == Aid::kRewind)
    rewind_for_agent(host);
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
  seen.old_copy = node.old_copy;
  seen.old_version = node.upgrading.old_version;
  seen.short_of_room = seen.old_copy && sim_.now() < node.full_until;
  seen.ran_out_of_room = seen.old_version && !node.data && sim_.now() < node.full_until;
  sim_.input(host, seen);
}

void Replication::check_repair(std::size_t host) {
  const Node& node = nodes_[host];
  const std::string& name = seen_.host(host).name;
  if (seen_.host(host).persistent.clones_postgres)
    return;
  const bool is_broken =
      node.hindrance == Hindrance::kDamage || node.hindrance == Hindrance::kCurse;
  if (node.damage_id == 0 && !has_sound_copy_beside(host))
    return sim_.violate("sound-data-stays", name + " gives up the only copy without damaged pages");
  if (node.lacks_wal || node.was_unfit || node.standstill >= Standstill::kUntilRewind)
    return;
  if (!is_broken && node.damage_id == 0 && sim_.now() - faults_ended_at_ > seconds(10))
    return sim_.violate("sound-data-stays", name + " sets a sound database aside");
  if (is_broken && node.on_trial)
    return sim_.violate("remedy-once", name + " replaces a database that has never worked");
  const auto source = store_.read().leader;
  if (!is_broken && source && nodes_[*source].damage_id != 0 &&
      nodes_[*source].damage_id < node.damage_id)
    sim_.violate("sound-data-stays", name + " gives up its copy for a damaged one");
}

// Each damage and each request that is heard of starts a search, which finds this node's own
// damage.
void Replication::search_pages(std::size_t host) {
  Node& node = nodes_[host];
  if (!seen_.host(host).daemon)
    return;
  const std::vector<std::uint64_t> heard = seen_.host(host).daemon->agent.view().damage_ids();
  if (node.role == Role::kDown) {
    node.searched_for.clear();
    node.searches_for.clear();
  } else if (node.searches_for != heard) {
    node.searches_for = heard;
    node.search_ends = sim_.now() + kSearchTakes;
  }
  if (sim_.now() >= node.search_ends && node.searched_for != node.searches_for) {
    node.searched_for = node.searches_for;
    node.damage_is_known = true;
  }
  supervisor::PagesSeen seen{.damaged = {}, .searched_for = node.searched_for};
  if (node.damage_is_known && node.damage_id != 0)
    seen.damaged.push_back({node.damage, std::to_string(node.damage_id), "a relation"});
  sim_.input(host, seen);
}

// A node that has given up hope asks for a new copy, and the invariants must then know why.
void Replication::mend(std::size_t host, const std::string& path) {
  if (!seen_.host(host).daemon || std::to_string(nodes_[host].damage_id) != path)
    return;
  const supervisor::ClusterView& view = seen_.host(host).daemon->agent.view();
  if (const health::Report* own = view.report_of(view.self());
      own != nullptr && own->damage_id != 0)
    return;
  if (nodes_[host].damage == Damage::kTable)
    return sim_.violate("sound-data-stays", seen_.host(host).name + " loses the pages of a table");
  sim_.count(nodes_[host].damage == Damage::kMap ? "happened: a map was cleared"
                                                 : "happened: an index was rebuilt");
  nodes_[host].damage_id = 0;
}

void Replication::perform(std::size_t host, const supervisor::ClearMap& order) {
  sim_.at(soon(), [this, host, order] { mend(host, order.path); });
}

void Replication::perform(std::size_t host, const supervisor::RebuildIndex& order) {
  sim_.at(kRebuildTakes, [this, host, order] {
    for (std::size_t each = 0; each < nodes_.size() && nodes_[host].role == Role::kPrimary;
         ++each) {
      if (each == host || nodes_[host].senders.contains(each))
        mend(each, order.path);
    }
  });
  tell_agent(host, kRebuildTakes, supervisor::IndexRebuildEnded{});
}

}  // namespace fluxpg::simulation
