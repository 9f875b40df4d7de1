#include "supervisor/core/postgres/repair/first_aid.hpp"

#include <utility>

namespace fluxpg::supervisor {

namespace {

using Aid = GiveFirstAid::Kind;

// A person may have stopped that process, and Patroni may only be starting.
constexpr Duration kAidPatience = minutes(1);
constexpr Duration kAidShows = seconds(5);  // until then, the signs are from before it
constexpr Duration kCuredAfter = seconds(30);
constexpr std::size_t kMostAilments = 8;  // an error may have other words each time

}  // namespace

FirstAid::Ailment FirstAid::find(const Now& now, const Observation& observed, const Signs& signs) {
  const health::Report* own = signs.report;
  const Duration patience = kAidPatience / observed.config.rules.repair_speedup;
  const bool etcd_works = observed.view.keys_are_current(now) && observed.view.list_is_current(now);
  const bool runs = observed.host.patroni.should_run();
  const bool silent =
      silent_.holds_for(runs && signs.patroni_is_silent && etcd_works, now.boot, patience);
  const bool stopped = stopped_.holds_for(own != nullptr && !own->primary && !own->stopped.empty(),
                                          now.boot, patience);
  const bool serves = signs.data.database_works || (own != nullptr && own->primary && own->answers);
  if (!signs.data.failure.empty() && signs.failure_is_seen && !serves)
    return {signs.data.failure};
  if (own != nullptr && own->login_is_damaged)
    return {"new sessions fail with an error about a file", std::nullopt};
  const bool does_harm = stopped && (!own->fit || !own->streams || signs.replay_is_late);
  if (does_harm)
    return {"the " + own->stopped + " is stopped", Aid::kRestart, true};
  if (silent)
    return {"Patroni does not announce itself in etcd", Aid::kKillPatroni};
  return {stopped ? "the " + own->stopped + " is stopped" : "", std::nullopt};
}

void FirstAid::tick(const Now& now, const Observation& observed, const Signs& signs, Effects& out) {
  const Ailment ailment = find(now, observed, signs);
  const bool well =
      signs.data.database_works && !stopped_.holds() && !silent_.holds() && ailment.text.empty();
  if (well_.holds_for(well, now.boot, kCuredAfter))
    remedies_.clear();
  frozen_ = gave_up_ = "";
  const bool paused = observed.view.patroni_paused();
  if (ailment.text.empty() || now.boot < rests_until_ || paused || observed.stopping ||
      observed.state.left())
    return;
  const auto known = remedies_.find(ailment.text);
  const int given = known != remedies_.end()           ? known->second
                    : remedies_.size() < kMostAilments ? 0
                                                       : 2;
  if (given == 0)
    return give(now, ailment.text, Aid::kClear, out);
  if (!ailment.second)
    return;
  if (given > 1) {
    gave_up_ = ailment.text;
  } else if (ailment.needs_lock) {
    frozen_ = ailment.text;
  } else {
    give(now, ailment.text, *ailment.second, out);
  }
}

void FirstAid::restart(const Now& now, Effects& out) {
  give(now, std::exchange(frozen_, ""), Aid::kRestart, out);
}

void FirstAid::give(const Now& now, const std::string& ailment, Aid kind, Effects& out) {
  ++remedies_[ailment];
  rests_until_ = now.boot + kAidShows;
  if (kind != Aid::kClear)
    stopped_ = silent_ = {};
  out.warn(std::string("this node ") +
           name_of(kind, {"clears what a crash may have left behind",
                          "kills Patroni, which starts again", "restarts Patroni and PostgreSQL"}) +
           ": " + ailment);
  out.push(GiveFirstAid{kind});
}

}  // namespace fluxpg::supervisor
