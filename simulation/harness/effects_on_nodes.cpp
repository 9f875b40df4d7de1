// Faults of processes, containers and disks.
#include <signal.h>

#include <algorithm>
#include <future>
#include <memory>

#include "base/ids.hpp"
#include "simulation/harness/containers/processes.hpp"
#include "simulation/harness/effects.hpp"

namespace fluxpg::harness {

namespace {

using scenario::ResolvedFault;
using Problem = std::optional<std::string>;
using Nodes = std::vector<std::size_t>;

std::vector<pid_t> pids(const Site& site, const Nodes& nodes, const std::string& program) {
  std::vector<pid_t> all;
  for (const std::size_t node : nodes) {
    for (const Process& process : processes_of(site.machines[node].init, program))
      all.push_back(process.pid);
  }
  return all;
}

void send(const std::vector<pid_t>& to, int signal) {
  for (const pid_t pid : to)
    ::kill(pid, signal);
}

std::vector<pid_t> inits(const Site& site, const Nodes& nodes) {
  std::vector<pid_t> all;
  for (const std::size_t node : nodes) {
    if (site.machines[node].init != 0)
      all.push_back(site.machines[node].init);
  }
  return all;
}

Problem still_run(const std::vector<pid_t>& containers) {
  for (const pid_t init : containers) {
    if (!processes_of(init).empty())
      return "the container of process " + std::to_string(init) + " still runs";
  }
  return std::nullopt;
}

// A fault that ends containers and later starts them again.
Effect ends(Site& site, const ResolvedFault& fault, std::function<void()> how) {
  const std::vector<pid_t> before = inits(site, fault.on);
  return {std::move(how), [before] { return still_run(before); },
          [&site, on = fault.on] { site.containers.start(on); }};
}

Effect kill_containers(Site& site, const ResolvedFault& fault) {
  return ends(site, fault, [&site, on = fault.on] { site.containers.kill(on); });
}

// Blocks the network before it kills the processes. Otherwise they would close their connections,
// and the other nodes would notice at once.
Effect vanish(Site& site, const ResolvedFault& fault) {
  return ends(site, fault, [&site, on = fault.on] {
    for (const std::size_t node : on)
      site.containers.disconnect(node);
    site.containers.kill(on);
  });
}

Effect lose_etcd(Site& site, const ResolvedFault& fault) {
  return ends(site, fault, [&site, on = fault.on] {
    for (const std::size_t node : on)
      site.containers.lose_etcd_volume(node);
  });
}

Effect lose_disk(Site& site, const ResolvedFault& fault) {
  return ends(site, fault, [&site, on = fault.on] {
    for (const std::size_t node : on)
      site.containers.lose_etcd_volume(node), site.containers.lose_postgres_volume(node);
  });
}

Effect recreate(Site& site, const ResolvedFault& fault) {
  return ends(site, fault, [&site, on = fault.on] {
    for (const std::size_t node : on)
      site.containers.remove(node);
  });
}

// `docker stop` takes up to 100 s. The fault has started once the daemon has announced the stop and
// ended.
Effect stop_on_purpose(Site& site, const ResolvedFault& fault) {
  auto stops = std::make_shared<std::vector<std::future<void>>>();
  return {[&site, stops, on = fault.on] {
            for (const std::size_t node : on)
              stops->push_back(
                  std::async(std::launch::async, [&site, node] { site.containers.stop(node); }));
          },
          [&site, on = fault.on]() -> Problem {
            return pids(site, on, "fluxpgd").empty() ? Problem() : "fluxpgd still runs";
          },
          [&site, stops, on = fault.on] {
            for (std::future<void>& stop : *stops)
              stop.get();
            site.containers.start(on);
          }};
}

Effect start(Site& site, const ResolvedFault& fault) {
  return {[&site, on = fault.on] {
            for (const std::size_t node : on)
              site.flux.list(site.machines[node].address());
            site.containers.start(on);
          },
          [&site, on = fault.on]() -> Problem {
            return pids(site, on, "supervisord").size() >= on.size()
                       ? Problem()
                       : "a container has not started";
          },
          nullptr};
}

Effect start_unlisted(Site& site, const ResolvedFault& fault) {
  Effect effect = start(site, fault);
  effect.begin = [&site, on = fault.on] { site.containers.start(on); };
  return effect;
}

// Also stops supervisord, because it would restart the daemon at once.
Effect kill_daemon(Site& site, const ResolvedFault& fault) {
  return {[&site, on = fault.on] {
            send(pids(site, on, "supervisord"), SIGSTOP);
            send(pids(site, on, "fluxpgd"), SIGKILL);
          },
          [&site, on = fault.on]() -> Problem {
            return pids(site, on, "fluxpgd").empty() ? Problem() : "fluxpgd still runs";
          },
          [&site, on = fault.on] { send(pids(site, on, "supervisord"), SIGCONT); }};
}

Effect kill_program(Site& site, const ResolvedFault& fault, const char* program) {
  const std::vector<pid_t> before = pids(site, fault.on, program);
  return {[before] { send(before, SIGKILL); },
          [&site, before, program, on = fault.on]() -> Problem {
            const std::vector<pid_t> now = pids(site, on, program);
            const bool lives = std::any_of(before.begin(), before.end(), [&now](pid_t pid) {
              return std::count(now.begin(), now.end(), pid) > 0;
            });
            if (before.empty())
              return std::string(program) + " did not run";
            return lives ? Problem(std::string(program) + " still runs") : Problem();
          },
          nullptr};
}

Effect kill_etcd(Site& site, const ResolvedFault& fault) {
  return kill_program(site, fault, "etcd");
}
Effect kill_postgres(Site& site, const ResolvedFault& fault) {
  return kill_program(site, fault, "postgres");
}

Effect keep_killing_etcd(Site& site, const ResolvedFault& fault) {
  Effect effect = kill_program(site, fault, "etcd");
  effect.repeat = [&site, on = fault.on] { send(pids(site, on, "etcd"), SIGKILL); };
  return effect;
}

Problem runs_on(const Site& site, const Nodes& nodes, const std::string& program) {
  for (const std::size_t node : nodes) {
    const auto processes = program.empty() ? processes_of(site.machines[node].init)
                                           : processes_of(site.machines[node].init, program);
    if (processes.empty())
      return site.machines[node].name + " has no process to stop";
    for (const Process& process : processes) {
      if (process.state != 'T')
        return "process " + std::to_string(process.pid) + " of " + site.machines[node].name +
               " is not stopped";
    }
  }
  return std::nullopt;
}

void send_all(const Site& site, const Nodes& nodes, int signal) {
  for (const std::size_t node : nodes) {
    for (const Process& process : processes_of(site.machines[node].init))
      ::kill(process.pid, signal);
  }
}

// A process can start another one before it stops. The signal is therefore repeated until all are
// stopped.
Effect stop_processes(Site& site, const ResolvedFault& fault) {
  return {[] {},
          [&site, on = fault.on] {
            send_all(site, on, SIGSTOP);
            return runs_on(site, on, "");
          },
          [&site, on = fault.on] { send_all(site, on, SIGCONT); }};
}

Effect hang(Site& site, const ResolvedFault& fault, const char* program) {
  return {[&site, program, on = fault.on] { send(pids(site, on, program), SIGSTOP); },
          [&site, program, on = fault.on] { return runs_on(site, on, program); },
          [&site, program, on = fault.on] { send(pids(site, on, program), SIGCONT); }};
}

// How often the kernel made the node's processes wait, because their share was used up.
std::uint64_t throttled(const Site& site, std::size_t node) {
  const Words command = {"sh", "-c",
                         "cat /sys/fs/cgroup/cpu.stat /sys/fs/cgroup/cpu/cpu.stat 2> /dev/null | "
                         "sed -n 's/^nr_throttled //p'"};
  const std::vector<std::string> lines = lines_of(site.containers.exec(node, command).out);
  return lines.empty() ? 0 : number_from_decimal(lines.front()).value_or(0);
}

Effect slow_down(Site& site, const ResolvedFault& fault) {
  // The nodes must be late, and still get their work done. Under the harness's writers, a node's
  // programs need all of a tenth of a slow core. Patroni's requests to etcd then time out, and it
  // rightly stops the primary.
  constexpr double kShareOfCore = 0.15;
  auto before = std::make_shared<std::vector<std::uint64_t>>();
  return {[&site, before, on = fault.on] {
            for (const std::size_t node : on)
              before->push_back(throttled(site, node));
            site.containers.limit_processor(on, kShareOfCore);
          },
          [&site, before, on = fault.on]() -> Problem {
            for (std::size_t i = 0; i < on.size(); ++i) {
              if (throttled(site, on[i]) <= (*before)[i])
                return site.machines[on[i]].name + " never waits for its processor";
            }
            return std::nullopt;
          },
          [&site, on = fault.on] { site.containers.limit_processor(on, 0); }};
}

Effect go_on(Site& site, const ResolvedFault& fault) {
  return {[&site, on = fault.on] { send_all(site, on, SIGCONT); }, [] { return Problem(); },
          nullptr};
}

Effect change_address(Site& site, const ResolvedFault& fault) {
  auto old = std::make_shared<std::vector<std::string>>();
  return {[&site, old, on = fault.on] {
            for (const std::size_t node : on) {
              old->push_back(site.machines[node].address());
              site.containers.move(node);
              site.flux.list(site.machines[node].address());
            }
            site.containers.start(on);
          },
          [&site, on = fault.on]() -> Problem {
            return pids(site, on, "supervisord").size() >= on.size()
                       ? Problem()
                       : "a container has not started at its new address";
          },
          [&site, old] {
            for (const std::string& address : *old)
              site.flux.unlist(address);
          }};
}

}  // namespace

const Effects& effects_on_nodes() {
  static const Effects kAll = {
      {"node-starts", start},
      {"node-starts-unlisted", start_unlisted},
      {"host-vanishes", vanish},
      {"container-killed", kill_containers},
      {"container-recreated", recreate},
      {"planned-stop", stop_on_purpose},
      {"daemon-killed", kill_daemon},
      {"etcd-killed", kill_etcd},
      {"postgres-killed", kill_postgres},
      {"etcd-keeps-dying", keep_killing_etcd},
      {"disk-lost", lose_disk},
      {"etcd-volume-lost", lose_etcd},
      {"processes-stopped", stop_processes},
      {"slow-process", slow_down},
      {"daemon-hangs",
       [](Site& site, const ResolvedFault& fault) { return hang(site, fault, "fluxpgd"); }},
      {"etcd-hangs",
       [](Site& site, const ResolvedFault& fault) { return hang(site, fault, "etcd"); }},
      {"node-goes-on", go_on},
      {"address-changes", change_address},
  };
  return kAll;
}

}  // namespace fluxpg::harness
