// What Flux hosts do to an app when it is installed, renewed, restarted, changed or removed.
#include <future>

#include "simulation/harness/containers/failure.hpp"
#include "simulation/harness/containers/processes.hpp"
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
  if (site.machines[node].init != 0)
    stop_app(site, node);
  site.containers.uninstall(node);
}

void kill_app(Site& site, std::size_t node) {
  site.containers.kill({node});
  site.containers.uninstall(node);
}

// The fault is in force when the last host is done, so no expectation is met half-way.
Effect on_hosts(Site& site, const ResolvedFault& fault, HostAction action, Duration apart = {}) {
  std::vector<pid_t> before;
  for (const std::size_t node : fault.on)
    before.push_back(site.machines[node].init);
  return {[&site, on = fault.on, action, apart] {
            std::vector<std::future<void>> hosts;
            for (const std::size_t node : on) {
              hosts.push_back(std::async(std::launch::async,
                                         [&site, node, action, wait = apart * hosts.size()] {
                                           std::this_thread::sleep_for(wait);
                                           action(site, node);
                                         }));
            }
            for (std::future<void>& host : hosts) {
              while (host.wait_for(milliseconds(100)) != std::future_status::ready)
                site.record();
              host.get();
            }
          },
          [before]() -> Problem {
            for (const pid_t init : before) {
              if (init == 0 || !processes_of(init).empty())
                return init == 0 ? "a container did not run" : "a container still runs";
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

// The problem of the first check that has one.
auto either_problem(const std::function<Problem()>& first, const std::function<Problem()>& second) {
  return [first, second] {
    const Problem problem = first();
    return problem ? problem : second();
  };
}

// Also for a host whose container has ended before.
Effect remove_for_good(Site& site, const ResolvedFault& fault, HostAction action) {
  ResolvedFault running = fault;
  std::erase_if(running.on, [&site](std::size_t node) { return site.machines[node].init == 0; });
  const auto still_runs = on_hosts(site, running, action).problem;
  const Effect hosts = on_hosts(site, fault, action);
  const Effect rows = find_effect("row-removed")(site, fault);
  return {[hosts, rows] {
            hosts.begin();
            rows.begin();
          },
          either_problem(still_runs, rows.problem), nullptr};
}

Effect start_empty(Site& site, const ResolvedFault& fault) {
  Effect effect = find_effect("node-starts-unlisted")(site, fault);
  effect.begin = [&site, on = fault.on] {
    for (const std::size_t node : on) {
      if (site.machines[node].init != 0)
        throw NotInForce{site.machines[node].name + " runs already"};
      site.containers.uninstall(node);
    }
    site.containers.start(on);
  };
  return effect;
}

// As on Flux, the row appears after the container has started.
Effect install_app(Site& site, const ResolvedFault& fault) {
  const Effect hosts = start_empty(site, fault);
  const Effect rows = find_effect("row-appears")(site, fault);
  return {[hosts, rows] {
            rows.end();  // a row of an earlier installation would keep its date
            hosts.begin();
            rows.begin();
          },
          either_problem(hosts.problem, rows.problem), nullptr};
}

// The twin's only way to other nodes leads through the original's router.
Problem twin_is_alone(const Machines& machines, const Machine& twin, const Machine& original) {
  Problem problem;
  for (const Machine& other : machines) {
    if (other.init == 0 || &other == &twin || &other == &original)
      continue;
    if (connects(twin.init, other.address(), other.port(Ports::kPatroni), seconds(1)))
      return std::nullopt;
    problem = twin.name + " reaches no node through the router of " + original.name;
  }
  return problem;
}

Effect start_twin(Site& site, const ResolvedFault& fault) {
  if (fault.on.size() != 1 || fault.to.size() != 1)
    throw NotInForce{"twin-starts needs one node in `on` and one in `to`"};
  if (site.machines.front().mapped.empty())
    throw NotInForce{"twin-starts needs `hosts: flux`"};
  const std::size_t twin = fault.on.front();
  const std::size_t original = fault.to.front();
  const auto alone = [&site, twin, original] {
    return twin_is_alone(site.machines, site.machines[twin], site.machines[original]);
  };
  const Effect host = start_empty(site, fault);
  return {[&site, host, twin, original] {
            site.containers.put_behind(twin, original);
            host.begin();
          },
          either_problem(host.problem, alone),
          [&site, twin] {
            delete_app(site, twin);
            site.containers.put_behind(twin, std::nullopt);
          }};
}

Effect set_variable(Site& site, const ResolvedFault& fault) {
  const bool valid = fault.with.find('=') != std::string::npos;
  return {[&site, fault] { site.containers.set_variable(fault.with); },
          [valid] { return valid ? Problem() : "this is not NAME=VALUE"; }, nullptr};
}

Effect rewrite_sources(Site& site, const ResolvedFault& fault) {
  const auto set = [&site, on = fault.on](bool rewrites) {
    for (const std::size_t node : on)
      site.containers.router(node).rewrite_sources(rewrites);
  };
  return {[set] { set(true); },
          [&site, on = fault.on]() -> Problem {
            for (const std::size_t node : on) {
              const Machine& to = site.machines[node];
              for (const Machine& from : site.machines)
                send_datagrams(from.init, to.address(), to.port(Ports::kPostgres), 1);
              if (!site.containers.router(node).has_rewritten())
                return "the router of " + to.name + " has rewritten nothing";
            }
            return std::nullopt;
          },
          [set] { set(false); }};
}

}  // namespace

const Effects& effects_of_hosts() {
  static const Effects kAll = {
      {"app-renewed",
       [](Site& site, const ResolvedFault& fault) { return on_hosts(site, fault, restart_app); }},
      {"app-restarted",
       [](Site& site, const ResolvedFault& fault) {
         return on_hosts(site, fault, restart_app, kBetweenHosts);
       }},
      {"app-redeployed",
       [](Site& site, const ResolvedFault& fault) {
         return on_hosts(site, fault, redeploy_app, kBetweenHosts);
       }},
      {"app-updated",
       [](Site& site, const ResolvedFault& fault) { return on_hosts(site, fault, update_app); }},
      {"app-wiped", wipe_hosts},
      {"app-removed",
       [](Site& site, const ResolvedFault& fault) {
         return remove_for_good(site, fault, delete_app);
       }},
      {"app-killed",
       [](Site& site, const ResolvedFault& fault) {
         return remove_for_good(site, fault, kill_app);
       }},
      {"app-installed", install_app},
      {"twin-starts", start_twin},
      {"variable-set", set_variable},
      {"router-rewrites", rewrite_sources},
  };
  return kAll;
}

}  // namespace fluxpg::harness
