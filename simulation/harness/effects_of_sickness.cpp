// Faults that leave a node alive but useless: bad disks, frozen processes and damaged files.
#include <signal.h>

#include <cerrno>
#include <memory>

#include "simulation/harness/containers/failure.hpp"
#include "simulation/harness/containers/processes.hpp"
#include "simulation/harness/effects.hpp"

namespace fluxpg::harness {

namespace {

using scenario::ResolvedFault;
using Problem = std::optional<std::string>;

// Small files, such as pg_control, have nothing of value after their first page.
constexpr const char* kOverwrite =
    R"(printf %064d 7 | dd of="$file" bs=1 seek=$(($(wc -c < "$file") > 8192 ? 4096 : 0)) conv=notrunc status=none)";
constexpr const char* kTruncate = R"(: > "$file")";

std::function<void()> on_disks(Site& site, const ResolvedFault& fault,
                               void (Disk::*action)() const) {
  return [&site, on = fault.on, action] {
    for (const std::size_t node : on)
      (site.containers.disk(node).*action)();
  };
}

Problem writes_fail(const Site& site, const Containers::Nodes& on, int error) {
  for (const std::size_t node : on) {
    const int seen = site.containers.disk(node).write_error();
    if (seen != error)
      return "a write on " + site.machines[node].name +
             " gives: " + std::generic_category().message(seen);
  }
  return std::nullopt;
}

Effect freeze_disk(Site& site, const ResolvedFault& fault) {
  return {[&site, on = fault.on] {
            for (const std::size_t node : on) {
              if (!site.containers.disk(node).freeze())
                throw NotInForce{"the disk of " + site.machines[node].name + " cannot be frozen"};
            }
          },
          [&site, on = fault.on]() -> Problem {
            for (const std::size_t node : on) {
              if (site.containers.disk(node).freeze())
                return "the disk of " + site.machines[node].name + " was not frozen";
            }
            return std::nullopt;
          },
          on_disks(site, fault, &Disk::thaw)};
}

// Room that the node frees later remains its own.
Effect fill_disk(Site& site, const ResolvedFault& fault) {
  return {[] {},
          [&site, on = fault.on, fill = on_disks(site, fault, &Disk::fill)] {
            fill();
            return writes_fail(site, on, ENOSPC);
          },
          on_disks(site, fault, &Disk::make_room)};
}

Effect protect_disk(Site& site, const ResolvedFault& fault) {
  return {on_disks(site, fault, &Disk::turn_read_only),
          [&site, on = fault.on] { return writes_fail(site, on, EROFS); },
          [&site, on = fault.on, check = on_disks(site, fault, &Disk::check)] {
            site.containers.kill(on);
            check();
            site.containers.start(on);
          }};
}

std::vector<Process> postgres_processes(const Site& site, std::size_t node,
                                        const std::string& title) {
  std::vector<Process> found = processes_of(site.machines[node].init);
  std::erase_if(found, [&title](const Process& process) {
    if (title == "postmaster")
      return !process.title.ends_with("/postgres");
    return !process.title.starts_with("postgres: ") ||
           process.title.find(title) == std::string::npos;
  });
  return found;
}

Effect freeze_postgres(Site& site, const ResolvedFault& fault) {
  return {[] {},
          [&site, fault] {
            Problem problem;
            for (const std::size_t node : fault.on) {
              const std::vector<Process> processes = postgres_processes(site, node, fault.with);
              if (processes.empty())
                problem = "PostgreSQL on " + site.machines[node].name + " has no process '" +
                          fault.with + "'";
              for (const Process& process : processes) {
                ::kill(process.pid, SIGSTOP);
                if (process.state != 'T')
                  problem = "'" + process.title + "' is not stopped";
              }
            }
            return problem;
          },
          [&site, fault] {
            for (const std::size_t node : fault.on) {
              for (const Process& process : postgres_processes(site, node, fault.with))
                ::kill(process.pid, SIGCONT);
            }
          }};
}

Effect change_files(Site& site, const ResolvedFault& fault, const std::string& how) {
  const std::string script =
      R"sh(for file in $0; do [ -f "$file" ] || continue; before=$(cksum < "$file"); )sh" + how +
      R"sh(; [ "$before" = "$(cksum < "$file")" ] || echo "$file"; done)sh";
  auto problem = std::make_shared<Problem>();
  return {
      [&site, fault, script, problem] {
        site.containers.kill(fault.on);
        for (const std::size_t node : fault.on) {
          if (site.containers.run_on_volumes(node, {"sh", "-ec", script, fault.with}).out.empty())
            *problem = "no file " + fault.with + " has changed on " + site.machines[node].name;
        }
      },
      [problem] { return *problem; }, [&site, on = fault.on] { site.containers.start(on); }};
}

}  // namespace

const Effects& effects_of_sickness() {
  static const Effects kAll = {
      {"disk-hangs", freeze_disk},
      {"disk-fills", fill_disk},
      {"disk-read-only", protect_disk},
      {"postgres-hangs", freeze_postgres},
      {"file-damaged",
       [](Site& site, const ResolvedFault& fault) {
         return change_files(site, fault, kOverwrite);
       }},
      {"file-emptied",
       [](Site& site, const ResolvedFault& fault) { return change_files(site, fault, kTruncate); }},
  };
  return kAll;
}

}  // namespace fluxpg::harness
