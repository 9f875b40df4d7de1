#include "simulation/life/flux_app.hpp"

#include <algorithm>

#include "simulation/sim/patroni_keys.hpp"

namespace fluxpg::simulation {

namespace {

constexpr Duration kOwnCheckAfter = seconds(60);      // an installation
constexpr Duration kSurplusCheckEvery = minutes(22);  // all hosts check at the same block height
constexpr Duration kInstallsWithin = seconds(30);     // hosts that race for the same missing row
constexpr Duration kStopTakes = seconds(2);
constexpr Duration kDataCentreWaits = minutes(27);  // before it installs an Enterprise app

}  // namespace

FluxApp::FluxApp(Simulation& sim) : sim_(sim), random_(sim.options().seed * 7919) {
  kind_ = {!one_of(4), one_of(4), one_of(2)};
  sim.flux().pin_specification(random_.below(sim.flux().backends()));
  for (std::size_t host = 0; host < sim.hosts(); ++host)
    unused_.push_back(host);
}

void FluxApp::after(Duration wait, Number number, std::function<void(Instance&)> step) {
  after(wait, [this, number, step = std::move(step)] {
    if (instances_.contains(number))
      step(instances_.at(number));
  });
}

void FluxApp::act() {
  while (!agenda_.empty() && agenda_.begin()->first <= now()) {
    acted_at_ = sim_.now();
    agenda_.extract(agenda_.begin()).mapped()();
  }
  if (missing() > 0 && !is_spawning_) {
    is_spawning_ = true;
    Duration wait = between(minutes(2), minutes(10));
    if (kind_.is_enterprise && one_of(2))
      wait += kDataCentreWaits;
    if (one_of(10))  // Flux finds no host
      wait += between(minutes(60), minutes(12 * 60));
    after(wait, [this] { spawn(); });
  }
  if (rows_.size() > sim_.options().instances && !surplus_check_is_planned_) {
    surplus_check_is_planned_ = true;
    after(kSurplusCheckEvery - now() % kSurplusCheckEvery, [this] { remove_newest(); });
  }
}

Duration FluxApp::time_until_step() const {
  return agenda_.empty() ? Duration::max() : std::max(agenda_.begin()->first - now(), Duration{});
}

std::size_t FluxApp::missing() const {
  const std::size_t wanted = sim_.options().instances;
  return wanted - std::min(wanted, rows_.size());
}

bool FluxApp::has_silent_row() const {
  const Simulation& seen = sim_;
  std::vector<std::size_t> listed;
  for (const auto& [number, instance] : instances_) {
    if (seen.host(instance.host).daemon && lists(seen.host(instance.host).address))
      listed.push_back(instance.host);
  }
  const auto is_cut_off = [&](std::size_t host) { return !seen.network().passes(listed[0], host); };
  return listed.size() < rows_.size() || std::ranges::any_of(listed, is_cut_off);
}

bool FluxApp::wants(const std::string& address) const {
  if (!lists(address))
    return false;
  const auto is_older = [&](const auto& row) {
    return std::tie(row.second, row.first) < std::tie(rows_.at(address), address);
  };
  return std::ranges::count_if(rows_, is_older) < sim_.options().instances;
}

void FluxApp::list(const Instance& instance) {
  const std::string address = sim_.host(instance.host).address;
  const WallPoint since = kind_.rows_keep_their_age ? instance.installed_at : sim_.true_time();
  if (!rows_.try_emplace(address, since).second)
    return;
  sim_.trace(sim_.hosts(), "FLUX lists " + address);
  sim_.flux().set_running_since(address, rows_.at(address));
  tell_backends(address);
}

void FluxApp::unlist(const std::string& address) {
  if (rows_.erase(address) == 0)
    return;
  sim_.trace(sim_.hosts(), "FLUX drops the row of " + address);
  tell_backends(address);
}

// Most backends hear of a change within seconds, and some after minutes.
void FluxApp::tell_backends(const std::string& address) {
  for (std::size_t backend = 0; backend < sim_.flux().backends(); ++backend) {
    const Duration delay = random_.below(one_of(20) ? seconds(180) : seconds(10));
    after(delay, [this, backend, address] {
      if (lists(address))
        return sim_.flux().list_on(backend, address);
      sim_.flux().unlist_on(backend, address);
    });
  }
}

// Patroni's model knows nodes by their host, so a host stays unused while Patroni's keys name it.
std::optional<std::size_t> FluxApp::unused_host() {
  HostSet named;
  if (sim_.cluster() != nullptr) {
    PatroniKeys keys = PatroniStore(sim_).read();
    named = keys.sync.voters();
    named.merge(keys.members);
    if (keys.candidate)
      named.insert(*keys.candidate);
  }
  const auto found =
      std::ranges::find_if(unused_, [&named](std::size_t host) { return !named.contains(host); });
  if (found == unused_.end())
    return std::nullopt;
  const std::size_t host = *found;
  unused_.erase(found);
  return host;
}

// Each host decides by itself, so often more hosts install the app than rows are missing.
void FluxApp::spawn() {
  std::size_t count = missing();
  if (count > 0 && one_of(3))
    count += 1 + random_.below(2);
  for (std::size_t i = 0; i < count; ++i)
    after(random_.below(kInstallsWithin), [this] { install(); });
  if (count > 0 && one_of(10))
    install_twin();
  after(kInstallsWithin + seconds(10), [this] { is_spawning_ = false; });
}

void FluxApp::install() {
  const std::optional<std::size_t> host = unused_host();
  if (!host)
    return;
  const Number number = sim_.hosts() + installations_++;
  instances_[number] = {.host = *host, .installed_at = sim_.true_time()};
  sim_.rent(*host, number);
  sim_.trace(*host, "FLUX installs the app");
  sim_.start_unlisted(*host);
  after(between(seconds(1), seconds(5)), number,
        [this](const Instance& instance) { list(instance); });
  after(kOwnCheckAfter, number, [this, number](const Instance& instance) {
    if (instance.is_managed && !wants(sim_.host(instance.host).address))
      remove(number, seconds(1));
  });
}

void FluxApp::install_twin() {
  const std::optional<std::size_t> host = instances_.empty() ? std::nullopt : unused_host();
  if (!host)
    return;
  const std::size_t original = instances_.begin()->second.host;
  sim_.trace(original, "FLUX installs a twin behind its address");
  sim_.start_twin(*host, original);
  after(kOwnCheckAfter, [this, twin = *host] {
    sim_.uninstall(twin);
    unused_.push_back(twin);
  });
}

void FluxApp::start_test_container() {
  const std::optional<std::size_t> host = unused_host();
  if (!host)
    return;
  sim_.rent(*host, sim_.hosts() + installations_++);
  sim_.trace(*host, "FLUX starts a test container");
  for (const Service service : kServices)
    sim_.network().close(*host, service);
  sim_.start_unlisted(*host);
  after(between(seconds(5), seconds(60)), [this, tester = *host] {
    sim_.uninstall(tester);
    unused_.push_back(tester);
  });
}

// Only the host of the newest row acts. If that one is down, the surplus stays.
void FluxApp::remove_newest() {
  surplus_check_is_planned_ = false;
  if (rows_.size() <= sim_.options().instances)
    return;
  const auto age = [](const auto& row) { return std::tie(row.second, row.first); };
  const std::string newest = std::ranges::max_element(rows_, {}, age)->first;
  for (const auto& [number, instance] : instances_) {
    if (instance.is_managed && sim_.host(instance.host).address == newest)
      return remove(number, seconds(1));
  }
}

void FluxApp::stop(Number number) {
  sim_.input(instances_.at(number).host, supervisor::StopRequested{});
  after(kStopTakes, number,
        [this](const Instance& instance) { sim_.stop_container(instance.host); });
}

void FluxApp::remove(Number number, Duration row_stays) {
  if (one_of(2))
    return destroy(number, row_stays);
  stop(number);
  after(kStopTakes, number,
        [this, number, row_stays](const Instance&) { destroy(number, row_stays); });
}

void FluxApp::destroy(Number number, Duration row_stays) {
  const std::size_t host = instances_.at(number).host;
  instances_.erase(number);
  sim_.trace(host, "FLUX deletes the app");
  sim_.uninstall(host);
  unused_.push_back(host);
  after(row_stays, [this, address = sim_.host(host).address] { unlist(address); });
}

}  // namespace fluxpg::simulation
