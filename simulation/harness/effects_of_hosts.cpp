// What Flux hosts do to an app when it is renewed, restarted or changed.
#include <future>

#include "simulation/containers/processes.hpp"
#include "simulation/harness/effects.hpp"
#include "simulation/harness/result.hpp"

namespace fluxpg::harness {

namespace {

using scenario::ResolvedFault;
using Problem = std::optional<std::string>;
using HostAction = void (*)(Site&, std::size_t);

constexpr Duration kBetweenHosts = milliseconds(500);  // of a global command

void stop_app(Site& site, std::size_t node) {
  const auto began = std::chrono::steady_clock::now();
  const bool ended = site.containers.stop(node, kFluxStop);
  site.tell(site.machines[node].name + (ended ? " stopped in " : " was killed after ") +
            in_seconds(std::chrono::steady_clock::now() - began));
}

void restart_app(Site& site, std::size_t node) {
  stop_app(site, node);
  site.containers.start({node});
}

void redeploy_app(Site& site, std::size_t node) {
  stop_app(site, node);
  site.containers.remove(node);
  site.containers.start({node});
}

void update_app(Site& site, std::size_t node) {
  redeploy_app(site, node);
  restart_app(site, node);
}

void delete_app(Site& site, std::size_t node) {
  stop_app(site, node);
  site.containers.lose_etcd_volume(node);
  site.containers.lose_postgres_volume(node);
}

// The fault is in force when the last host is done, so no expectation is met half-way.
Effect on_hosts(Site& site, const ResolvedFault& fault, HostAction action, Duration apart = {}) {
  std::vector<pid_t> before;
  for (const std::size_t node : fault.on) before.push_back(site.machines[node].init);
  return {[&site, on = fault.on, action, apart] {
            std::vector<std::future<void>> hosts;
            for (const std::size_t node : on) {
              hosts.push_back(std::async(std::launch::async, [&site, node, action, wait = apart * hosts.size()] {
                std::this_thread::sleep_for(wait);
                action(site, node);
              }));
            }
            for (std::future<void>& host : hosts) {
              while (host.wait_for(milliseconds(100)) != std::future_status::ready) site.record();
              host.get();
            }
          },
          [before]() -> Problem {
            for (const pid_t init : before) {
              if (init == 0 || !processes_of(init).empty()) return init == 0 ? "a container did not run" : "a container still runs";
            }
            return std::nullopt;
          },
          nullptr};
}

Effect wipe_hosts(Site& site, const ResolvedFault& fault) {
  Effect effect = on_hosts(site, fault, delete_app);
  effect.end = [&site, on = fault.on] { site.containers.start(on); };
  return effect;
}

Effect set_variable(Site& site, const ResolvedFault& fault) {
  const bool valid = fault.with.find('=') != std::string::npos;
  return {[&site, fault] { site.containers.set_variable(fault.with); }, [valid] { return valid ? Problem() : "this is not NAME=VALUE"; },
          nullptr};
}

Effect rewrite_sources(Site& site, const ResolvedFault& fault) {
  const auto set = [&site, on = fault.on](bool rewrites) {
    for (const std::size_t node : on) site.containers.router(node).rewrite_sources(rewrites);
  };
  return {[set] { set(true); },
          [&site, on = fault.on]() -> Problem {
            for (const std::size_t node : on) {
              const Machine& to = site.machines[node];
              for (const Machine& from : site.machines) send_datagrams(from.init, to.address(), to.port(Ports::kPostgres), 1);
              if (!site.containers.router(node).has_rewritten()) return "the router of " + to.name + " has rewritten nothing";
            }
            return std::nullopt;
          },
          [set] { set(false); }};
}

}  // namespace

const Effects& effects_of_hosts() {
  static const Effects kAll = {
      {"app-renewed", [](Site& site, const ResolvedFault& fault) { return on_hosts(site, fault, restart_app); }},
      {"app-restarted", [](Site& site, const ResolvedFault& fault) { return on_hosts(site, fault, restart_app, kBetweenHosts); }},
      {"app-redeployed", [](Site& site, const ResolvedFault& fault) { return on_hosts(site, fault, redeploy_app, kBetweenHosts); }},
      {"app-updated", [](Site& site, const ResolvedFault& fault) { return on_hosts(site, fault, update_app); }},
      {"app-wiped", wipe_hosts},
      {"variable-set", set_variable},
      {"router-rewrites", rewrite_sources},
  };
  return kAll;
}

}  // namespace fluxpg::harness
