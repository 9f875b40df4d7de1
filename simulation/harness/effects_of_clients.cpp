// What applications do to the database, and what happens to them.
#include <memory>

#include "simulation/harness/containers/postgres.hpp"
#include "simulation/harness/containers/processes.hpp"
#include "simulation/harness/effects.hpp"

namespace fluxpg::harness {

namespace {

using scenario::ResolvedFault;
using Problem = std::optional<std::string>;

constexpr Duration kLogin = seconds(10);
constexpr Duration kUntilError = milliseconds(500);

// pgbench ends at the first error, so it is started again and again.
constexpr const char* kPgbench = R"(for host; do
  while :; do "/usr/lib/postgresql/$PG_MAJOR/bin/pgbench" -n -h "$host" -p 5433 -U postgres -c 2 -T 3600 postgres; sleep 1; done &
done; wait)";

Effect send_query(Site& site, const ResolvedFault& fault) {
  auto sessions = std::make_shared<std::map<std::size_t, Session>>();
  return {
      [] {},
      [&site, fault, sessions]() -> Problem {
        for (const std::size_t node : fault.on) {
          if (sessions->contains(node))
            continue;
          auto session = Session::open(site.machines[node].address(), kLogin);
          if (!session || !session->ask("SET client_connection_check_interval = 200", kLogin).ok)
            return site.machines[node].name + " opens no session";
          const Answer answer = session->ask(fault.with, kUntilError);
          if (!answer.ok && !answer.lost)
            return site.machines[node].name + " said: " + answer.message;
          sessions->emplace(node, std::move(*session));
        }
        return std::nullopt;
      },
      [sessions] { sessions->clear(); }};
}

Effect run_pgbench(Site& site, const ResolvedFault& fault) {
  Words command = {"sh", "-c", kPgbench, "sh"};
  for (const std::size_t node : fault.on)
    command.push_back(site.machines[node].address());
  return {[&site, command] { site.containers.start_application(command); },
          [&site, node = fault.on.front()]() -> Problem {
            auto session = Session::open(site.machines[node].address(), kLogin);
            const char* const recent =
                "SELECT 1 FROM pgbench_history WHERE mtime > now() - interval '3 s' LIMIT 1";
            return session && !session->ask(recent, kLogin).rows.empty()
                       ? Problem()
                       : "pgbench commits nothing; it needs 'database'";
          },
          [&site] { site.containers.remove_application(); }};
}

Effect cut_clients(Site& site, const ResolvedFault&) {
  return {[&site] { site.filter.refuse_clients(true); },
          [&site]() -> Problem {
            for (const Machine& machine : site.machines) {
              if (machine.init != 0 && Session::open(machine.address(), kLogin))
                return "the clients still reach " + machine.name;
            }
            return std::nullopt;
          },
          [&site] { site.filter.refuse_clients(false); }};
}

}  // namespace

const Effects& effects_of_clients() {
  static const Effects kAll = {
      {"query", send_query}, {"pgbench", run_pgbench}, {"clients-cut-off", cut_clients}};
  return kAll;
}

}  // namespace fluxpg::harness
