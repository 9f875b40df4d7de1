#include "simulation/life/life.hpp"

#include <algorithm>
#include <array>

#include "base/names.hpp"
#include "simulation/life/events.hpp"
#include "simulation/sim/replication.hpp"
#include "supervisor/core/interface/quorum.hpp"

namespace fluxpg::simulation {

namespace {

constexpr Duration kLookEvery = seconds(1);
// Time is skipped once Flux has done nothing for so long. The nodes' clocks skip only while all is
// well, so in trouble they get less time than on Flux, never more.
constexpr Duration kQuiet = seconds(5);  // if all is well
// If the cluster may evict a dead voter that is still listed.
constexpr Duration kQuietBesideDead = seconds(80);
constexpr Duration kQuietInTrouble = minutes(6);  // otherwise
// Without writes. That is longer than each wait of a node.
constexpr Duration kPersonIsCalledAfter = minutes(200);
constexpr Duration kLongestRow = minutes(130);
constexpr Duration kNodesAgeFrom = minutes(60);
// The nodes take that for a suspension, and get over it before anything else happens.
constexpr Duration kRestAfterAgeing = seconds(125);
// For a poll, backends that disagree, and a new node to begin its clone.
constexpr Duration kCloneBeginsWithin = minutes(5);

class Biographer {
 public:
  Biographer(Simulation& sim, const LifePlan& plan)
      : sim_(sim), seen_(sim), database_(*sim.replication()), app_(sim), plan_(plan) {}

  Life play() {
    life_.seed = seen_.options().seed;
    while (!has_ended()) {
      app_.act();
      sim_.run_for(kLookEvery);
      pass(kLookEvery);
      dead_voter_for_ = may_evict_listed_voter() ? dead_voter_for_ + kLookEvery : Duration{};
      if (is_quiet() && time_until_news() != Duration::max())
        skip();
    }
    life_.instances = seen_.options().instances;
    life_.length = app_.now();
    life_.counts = seen_.counts();
    if (is_our_fault(life_.end))
      trace_status();
    return life_;
  }

 private:
  // One of five events follows the last one so soon that they overlap.
  void plan_event() {
    if (life_.events == plan_.events)
      return;
    const Duration gap = app_.between({}, app_.one_of(5) ? minutes(30) : minutes(60 * 24 * 60));
    app_.after(gap, [this] {
      ++life_.events;
      if (plan_.backends_lie)
        let_backends_lie(app_, app_.between(minutes(1), minutes(180)));
      play_random_event(app_, plan_.instances == 0);
      plan_event();
    });
  }

  bool writes() const { return database_.primary().has_value(); }

  // True if the host runs, can be reached, and is one that Flux will keep.
  bool will_stay(std::size_t index) const {
    const Host& host = seen_.host(index);
    return host.daemon && !seen_.network().is_closed(index, Service::kGossip) &&
           app_.wants(host.address);
  }

  template <class Predicate>
  std::size_t hosts_where(Predicate matches) const {
    std::size_t count = 0;
    for (std::size_t host = 0; host < seen_.hosts(); ++host)
      count += matches(host) ? 1U : 0U;
    return count;
  }

  std::size_t live_voters() const {
    return hosts_where(
        [this](std::size_t host) { return seen_.is_voter(host) && seen_.works(host); });
  }

  // True if the cluster works, and depends on a node although a better one has the data.
  bool could_move_roles() const {
    // An unlisted node is not surplus before Flux has replaced it.
    const auto runs_unlisted = [this](std::size_t host) {
      return seen_.host(host).daemon && !app_.lists(seen_.host(host).address);
    };
    if (!writes() || (app_.missing() > 0 && hosts_where(runs_unlisted) > 0))
      return false;
    const std::size_t primary = *database_.primary();
    const auto is_ready = [&](std::size_t host) {
      return will_stay(host) && (host == primary || database_.streams(host));
    };
    const std::size_t ready = hosts_where(is_ready);
    const std::size_t seated =
        hosts_where([&](std::size_t host) { return is_ready(host) && seen_.is_voter(host); });
    const std::size_t wanted =
        supervisor::wanted_voters(seen_.options().rules.target_voters, seen_.options().instances);
    if (ready > 0 && !will_stay(primary))
      return true;
    // A voter that is down and still listed may return, and etcd adds no member beside it.
    if (waits_for_listed_voter())
      return false;
    return seated < std::min(ready, wanted) || seen_.voters() > wanted ||
           live_voters() < seen_.voters();
  }

  bool waits_for_listed_voter() const {
    return std::ranges::any_of(seen_.cluster()->members, [this](const etcd::Member& member) {
      const std::size_t host = seen_.host_called(member.name);
      return !member.learner && host < seen_.hosts() && !seen_.host(host).daemon &&
             app_.lists(seen_.host(host).address);
    });
  }

  bool may_evict_listed_voter() const {
    const auto could_replace = [this](std::size_t host) {
      return will_stay(host) && !seen_.is_voter(host);
    };
    const std::size_t dead = seen_.voters() - live_voters();
    const bool is_too_many = seen_.voters() > seen_.options().instances;
    return dead > 0 &&
           (is_too_many || supervisor::eviction_raises_tolerance(seen_.voters(), dead) ||
            hosts_where(could_replace) > 0);
  }

  bool is_settled() {
    if (!writes() || could_move_roles() || (plan_.has_bucket && !has_backup()))
      return false;
    const auto lags = [this](std::size_t host) {
      return seen_.host(host).daemon && database_.primary() != host && !database_.streams(host) &&
             !database_.copies(host);
    };
    const auto should_confirm = [this](std::size_t host) {
      return will_stay(host) && database_.streams(host);
    };
    const HostSet& confirming = patroni_.read().sync.standbys;
    // /sync can also name the lost primary or the backups, which are no hosts.
    if (std::ranges::any_of(confirming, [this](std::size_t host) { return host >= seen_.hosts(); }))
      return false;
    const auto is_surplus_or_lost = [&](std::size_t host) {
      return !should_confirm(host) && app_.lists(seen_.host(host).address);
    };
    const bool has_wrong_standbys =
        confirming.empty() || std::ranges::any_of(confirming, is_surplus_or_lost);
    const bool all_confirming_stream = std::ranges::all_of(
        confirming, [this](std::size_t host) { return database_.streams(host); });
    return hosts_where(lags) == 0 && all_confirming_stream &&
           !(has_wrong_standbys && hosts_where(should_confirm) > 0);
  }

  Duration time_until_news() const {
    return std::min(app_.time_until_step(),
                    database_.time_until_copy_ends().value_or(Duration::max()));
  }

  // True if only Flux can bring the writes back, or a copy that is under way.
  bool waits_for_news() const {
    const auto runs_on_copy = [this](std::size_t host) {
      return seen_.host(host).daemon && database_.has_copy(host);
    };
    const auto runs = [this](std::size_t host) { return seen_.host(host).daemon != nullptr; };
    const bool needs_no_copy = has_backup() || !has_begun_;
    const bool could_serve =
        hosts_where(runs_on_copy) > 0 || (needs_no_copy && hosts_where(runs) > 0);
    const bool awaits_row = app_.has_silent_row() && time_until_news() < kLongestRow;
    const bool awaits_host = app_.missing() > 0 && hosts_where(runs_on_copy) == 0;
    return !could_serve || awaits_row || awaits_host || database_.time_until_copy_ends();
  }

  bool has_backup() const { return sim_.repository().has_backup; }

  bool is_quiet() const {
    const Duration idle = std::min(app_.idle_for(), sim_.now() - skipped_at_);
    if (sim_.now() < rests_until_)
      return false;
    if (!writes())
      return idle >= (waits_for_news() ? kQuietInTrouble : kPersonIsCalledAfter);
    if (settled_for_ < kQuiet)
      return idle >= kQuietInTrouble;
    return idle >= kQuiet && (dead_voter_for_ == Duration{} || dead_voter_for_ >= kQuietBesideDead);
  }

  void skip() {
    if (could_move_roles()) {
      sim_.count("roles stayed where they were");
      sim_.trace(seen_.hosts(), "the roles have not moved");
      trace_status();
    }
    Duration gap = time_until_news();
    if (settled_for_ >= kQuiet && gap >= kNodesAgeFrom) {
      gap -= kRestAfterAgeing;
      sim_.age(gap);
      rests_until_ = sim_.now() + kRestAfterAgeing;
    } else {
      for (std::size_t host = 0; host < seen_.hosts(); ++host) {
        if (auto& ended_at = sim_.host(host).daemon_ended_at)
          *ended_at -= gap;
      }
    }
    sim_.trace(seen_.hosts(), "SKIPS " + whole_seconds(gap));
    app_.skip(gap);
    sim_.replication()->advance_copies(gap);
    skipped_at_ = sim_.now();
    pass(gap);
  }

  // True if an empty node could clone the last copy, and does not.
  bool last_copy_is_neglected() const {
    const auto has_copy = [this](std::size_t host) { return database_.has_copy(host); };
    if (hosts_where(has_copy) != 1 || database_.time_until_copy_ends())
      return false;
    for (std::size_t source = 0; source < seen_.hosts(); ++source) {
      const auto could_clone = [&](std::size_t host) {
        return host != source && seen_.host(host).daemon && app_.wants(seen_.host(host).address) &&
               seen_.network().connects(host, source, Service::kPostgres);
      };
      if (has_copy(source))
        return seen_.host(source).daemon && hosts_where(could_clone) > 0;
    }
    return false;
  }

  void pass(Duration time) {
    settled_for_ = is_settled() ? settled_for_ + time : Duration{};
    if (!has_begun_ && !writes())
      return;
    if (!std::exchange(has_begun_, true))
      plan_event();
    if (supervisor::failures_survivable(seen_.voters(), live_voters()) < 1)
      life_.without_spare_voter += time;
    if (hosts_where([this](std::size_t host) { return database_.has_copy(host); }) > 1)
      neglected_for_ = {};
    else if (last_copy_is_neglected())
      neglected_for_ += time;
    if (!database_.every_copy_is_lost())
      last_clone_needed_ = database_.time_until_copy_ends().value_or(Duration::max());
    if (!writes()) {
      stopped_for_ += time;
      return;
    }
    // A stop shows only after two seconds without a commit.
    if (stopped_for_ > Duration{})
      life_.write_stops.push_back(std::exchange(stopped_for_, {}) + seconds(2));
  }

  // A host that is only down still has its disk.
  bool has_lost_all() const { return database_.every_copy_is_lost() && !has_backup(); }

  // True if the clone would have ended, had it begun when it could.
  bool could_have_saved_copy() const {
    const Duration left = std::min(last_clone_needed_, seen_.options().copy_takes);
    return neglected_for_ >= left + kCloneBeginsWithin;
  }

  bool end_as(LifeEnd end, std::string detail = "") {
    life_.end = end;
    life_.detail = std::move(detail);
    return true;
  }

  bool has_ended() {
    if (!seen_.violations().empty()) {
      const Violation& first = seen_.violations().front();
      return end_as(LifeEnd::kInvariantBroken, first.invariant + ": " + first.what);
    }
    if (has_lost_all() && could_have_saved_copy())
      return end_as(LifeEnd::kCopyNotSaved, "it had " + whole_seconds(neglected_for_));
    // In an app's first days, empty nodes may take the place of those that were all down.
    if (has_lost_all() || seen_.over())
      return end_as(LifeEnd::kCopiesDeleted);
    if (!is_quiet())
      return false;
    const bool flux_has_plans =
        time_until_news() != Duration::max() &&
        (waits_for_news() || app_.open_steps() > (awaits_event() ? 1U : 0U));
    if (!writes() && !flux_has_plans)
      return end_as(LifeEnd::kWritesStayStopped);
    return has_begun_ && time_until_news() == Duration::max();
  }

  bool awaits_event() const { return has_begun_ && life_.events < plan_.events; }

  void trace_status() {
    for (std::size_t host = 0; host < seen_.hosts(); ++host) {
      if (!seen_.host(host).daemon)
        continue;
      const supervisor::NodeStatus status = seen_.snapshot(host);
      for (const supervisor::Problem& problem : status.problems)
        sim_.trace(host, "has a problem: " + problem.text);
      for (const supervisor::Activity& doing : status.doing)
        sim_.trace(host, doing.what + " waits for " + doing.waits_for);
    }
  }

  Simulation& sim_;
  const Simulation& seen_;  // const, so that reading does not raise the version
  const Replication& database_;
  PatroniStore patroni_{seen_};
  FluxApp app_;
  LifePlan plan_;
  Life life_;
  bool has_begun_ = false;  // the first commit was acknowledged
  Duration settled_for_{};
  Duration dead_voter_for_{};  // on the clocks of the nodes
  Duration stopped_for_{};
  Duration neglected_for_{};      // since there was more than one copy
  Duration last_clone_needed_{};  // while there still was a copy
  TimePoint skipped_at_{};
  TimePoint rests_until_{};
};

}  // namespace

const char* to_text(LifeEnd end) {
  return name_of(end, {"lived", "copies-deleted", "copy-not-saved", "writes-stay-stopped",
                       "invariant-broken"});
}

const char* cause_of(LifeEnd end) {
  return name_of(end, {"needed no person", "Flux deleted every copy",
                       "Flux deleted the last copy, which a new node could have cloned before",
                       "writes did not return", "an invariant was broken"});
}

Life play_life(std::uint64_t seed, const LifePlan& plan,
               std::function<void(const std::string&)> trace) {
  Random random(seed);
  Options options;
  options.seed = seed;
  options.instances = plan.instances != 0 ? plan.instances : random_instances(random);
  // When all rows expire, each instance gets a replacement beside it.
  options.hosts = std::min<std::size_t>(Network::kMostHosts,
                                        2 * (plan.instances != 0 ? plan.instances : 7) + 6);
  options.backends = 10;
  options.on_flux_hosts = true;
  options.first_database.has_repository = plan.has_bucket;
  constexpr std::array<Duration, 4> kCopyTimes{seconds(3), minutes(2), minutes(15), minutes(60)};
  options.copy_takes = kCopyTimes.at(random.below(kCopyTimes.size()));
  options.replication = true;
  options.trace = std::move(trace);
  Simulation sim(std::move(options));
  return Biographer(sim, plan).play();
}

}  // namespace fluxpg::simulation
