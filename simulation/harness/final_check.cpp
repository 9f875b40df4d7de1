#include "simulation/harness/final_check.hpp"

#include <algorithm>
#include <ctime>
#include <map>
#include <set>
#include <thread>

#include "base/ids.hpp"
#include "simulation/harness/containers/postgres.hpp"

namespace fluxpg::harness {

namespace {

constexpr Duration kOneAnswer = seconds(5);
constexpr Duration kUntilPrimary = seconds(60);
constexpr Duration kUntilPortServes = seconds(25);  // a node needs 20 s to notice that it does not
constexpr std::size_t kNamed = 5;

struct Copy {
  std::string system_id;
  bool accepts_writes = false;
  std::set<RowId> rows;
};

std::optional<Copy> read_copy(const std::string& address) {
  auto session = Session::open(address, kOneAnswer);
  if (!session)
    return std::nullopt;
  const Answer id = session->ask("SELECT system_identifier FROM pg_control_system()", kOneAnswer);
  if (!id.ok || id.rows.empty())
    return std::nullopt;
  Copy copy;
  copy.system_id = id.rows[0][0];
  const Answer rows =
      session->ask("SELECT writer, number FROM " + std::string(Writers::kTable), seconds(30));
  if (!rows.ok && rows.code != Writers::kNoTable)
    return std::nullopt;
  for (const auto& row : rows.rows)
    copy.rows.emplace(*number_from_decimal(row[0]), *number_from_decimal(row[1]));
  copy.accepts_writes =
      session->ask("CREATE TABLE harness_end (); DROP TABLE harness_end", kOneAnswer).ok;
  return copy;
}

std::map<std::size_t, Copy> read_copies(const Machines& machines) {
  std::map<std::size_t, Copy> copies;
  for (std::size_t node = 0; node < machines.size(); ++node) {
    if (machines[node].init == 0)
      continue;
    if (auto copy = read_copy(machines[node].address()))
      copies[node] = std::move(*copy);
  }
  return copies;
}

std::string row_text(const Machines& machines, const RowId& row) {
  return "row " + std::to_string(row.second) + " written at " +
         machines[row.first % machines.size()].name +
         (row.first < machines.size()       ? ""
          : row.first < 2 * machines.size() ? " through its proxy"
          : row.first < 3 * machines.size() ? " by a client that cancels and repeats"
                                            : " through its pool");
}

std::vector<RowId> missing(const std::vector<Acknowledged>& acknowledged, const Copy& copy) {
  std::vector<RowId> lost;
  for (const Acknowledged& each : acknowledged) {
    if (copy.rows.count(each.row) == 0)
      lost.push_back(each.row);
  }
  return lost;
}

// The time after which this node says that commits may be missing.
std::optional<SteadyTime> announced_loss(const NodeView& view) {
  for (const std::string& sentence :
       view.says ? view.says->status.sentences : std::vector<std::string>{}) {
    std::tm parts{};
    if (::strptime(sentence.c_str(), "commits after %F %T UTC may be missing:", &parts) == nullptr)
      continue;
    const auto ago =
        std::chrono::system_clock::now() - std::chrono::system_clock::from_time_t(::timegm(&parts));
    return std::chrono::steady_clock::now() - ago;
  }
  return std::nullopt;
}

void give_up_rows_after(SteadyTime announced, const std::vector<Acknowledged>& acknowledged,
                        FinalState& state) {
  const std::set<RowId> lost(state.lost->begin(), state.lost->end());
  for (const Acknowledged& each : acknowledged) {
    if (each.at > announced && lost.contains(each.row))
      state.given_up.insert(each.row);
  }
  std::erase_if(*state.lost, [&state](const RowId& row) { return state.given_up.contains(row); });
}

void judge_rows(const Machines& machines, std::size_t node, FinalState& state) {
  const std::vector<RowId>& lost = *state.lost;
  if (lost.empty())
    return;
  std::string names;
  for (std::size_t i = 0; i < std::min(kNamed, lost.size()); ++i)
    names += (i == 0 ? "" : ", ") + row_text(machines, lost[i]);
  state.violations.push_back(
      std::to_string(lost.size()) + " acknowledged rows are missing in the final database on " +
      machines[node].name + ": " + names + (lost.size() > kNamed ? ", …" : ""));
}

void judge_identity(const Machines& machines, const std::map<std::size_t, Copy>& copies,
                    const Observer& observer, FinalState& state) {
  std::map<std::string, std::string> databases;  // database -> a node that has it
  std::map<std::uint64_t, std::string> clusters;
  for (const auto& [node, copy] : copies)
    databases[copy.system_id] = machines[node].name;
  for (std::size_t node = 0; node < machines.size(); ++node) {
    const NodeView view = observer.view(node);
    if (view.etcd && view.etcd->leader != 0)
      clusters[view.etcd->cluster] = machines[node].name;
  }
  std::string text;
  for (const auto& [id, node] : databases)
    text += (text.empty() ? "" : ", ") + id + " on " + node;
  if (databases.size() > 1)
    state.violations.push_back("the nodes hold different databases: " + text);
  text.clear();
  for (const auto& [id, node] : clusters)
    text += (text.empty() ? "" : ", ") + hex(id) + " on " + node;
  state.clusters = clusters.size();
  if (clusters.size() > 1)
    state.violations.push_back("there are several etcd clusters: " + text);
}

}  // namespace

FinalState check_databases(const Machines& machines, const Observer& observer,
                           const std::vector<Acknowledged>& acknowledged, bool may_lose) {
  FinalState state;
  std::map<std::size_t, Copy> copies;
  const auto end = std::chrono::steady_clock::now() + kUntilPrimary;
  std::vector<std::size_t> primaries;
  // Wait, because PostgreSQL may be changing its primary.
  do {
    copies = read_copies(machines);
    primaries.clear();
    for (const auto& [node, copy] : copies) {
      if (copy.accepts_writes)
        primaries.push_back(node);
    }
  } while (primaries.size() != 1 && std::chrono::steady_clock::now() < end);
  if (primaries.empty() && observer.writable())
    state.violations.emplace_back("no node accepts writes 60 s after the scenario");
  for (std::size_t i = 1; i < primaries.size(); ++i)
    state.violations.push_back("two nodes accept writes: " + machines[primaries[0]].name + " and " +
                               machines[primaries[i]].name);
  judge_identity(machines, copies, observer, state);
  if (copies.empty()) {
    if (!acknowledged.empty())
      state.violations.emplace_back(
          "no database can be read after the scenario, so no row can be checked");
    return state;
  }
  // If no node accepts writes, check the copy that lacks the fewest rows. An operator would
  // continue with it.
  std::size_t judged = primaries.empty() ? copies.begin()->first : primaries.front();
  for (const auto& [node, copy] : copies) {
    if (primaries.empty() &&
        missing(acknowledged, copy).size() < missing(acknowledged, copies[judged]).size())
      judged = node;
  }
  if (!primaries.empty())
    state.primary = judged;
  state.lost = missing(acknowledged, copies[judged]);
  if (const auto announced = announced_loss(observer.view(judged)); announced && may_lose)
    give_up_rows_after(*announced, acknowledged, state);
  judge_rows(machines, judged, state);
  return state;
}

std::vector<std::string> check_ports(const Machines& machines, const Observer& observer) {
  std::vector<std::string> violations;
  for (std::size_t node = 0; node < machines.size(); ++node) {
    const auto says_healthy = [&] {
      const auto says = observer.view(node).says;
      return machines[node].init != 0 && says && says->status.health == "healthy";
    };
    for (const int port : {Ports::kPrimary, Ports::kReplica, Ports::kPool}) {
      const auto serves = [&] {
        auto session = Session::open(machines[node].address(), kOneAnswer, port);
        // A standby refuses the level serializable.
        const char* read = "BEGIN ISOLATION LEVEL READ COMMITTED; SELECT 1; COMMIT";
        return session && session
                              ->ask(port == Ports::kReplica
                                        ? read
                                        : "CREATE TABLE harness_port (); DROP TABLE harness_port",
                                    kOneAnswer)
                              .ok;
      };
      const auto end = std::chrono::steady_clock::now() + kUntilPortServes;
      while (says_healthy() && !serves()) {
        std::this_thread::sleep_for(milliseconds(500));
        if (std::chrono::steady_clock::now() < end)
          continue;
        violations.push_back(machines[node].name + " says HEALTHY, but its port " +
                             std::to_string(port) + " does not serve");
        break;
      }
    }
  }
  return violations;
}

std::vector<std::string> check_every_copy(const Machines& machines,
                                          const std::vector<Acknowledged>& acknowledged) {
  std::vector<std::string> violations;
  const auto end = std::chrono::steady_clock::now() + kUntilPrimary;
  for (const Machine& machine : machines) {
    std::optional<Copy> copy;
    while (!((copy = read_copy(machine.address())) && missing(acknowledged, *copy).empty())) {
      std::this_thread::sleep_for(milliseconds(500));
      if (std::chrono::steady_clock::now() < end)
        continue;
      violations.push_back(machine.name +
                           (copy ? " lacks " + std::to_string(missing(acknowledged, *copy).size()) +
                                       " acknowledged rows"
                                 : " has no database that can be read"));
      break;
    }
  }
  return violations;
}

}  // namespace fluxpg::harness
