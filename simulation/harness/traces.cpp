#include "simulation/harness/traces.hpp"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "simulation/harness/containers/command.hpp"
#include "simulation/harness/containers/processes.hpp"

namespace fluxpg::harness {

namespace {

constexpr std::size_t kDigitsInHostName = 32;  // of a node id

// Each place with its content; nullopt: it cannot be read.
using Places = std::map<std::string, std::optional<std::string>>;

// An address, a node's name and its slot differ in their separators. The last dash keeps .11 apart
// from .110.
std::string dashed(std::string text) {
  const auto separates = [](unsigned char letter) { return std::isalnum(letter) == 0; };
  std::ranges::replace_if(text, separates, '-');
  return text + "-";
}

Words marks_of(const Machines& machines, const Observer& observer, std::size_t node) {
  const NodeView view = observer.view(node);
  Words marks = {dashed(machines[node].address())};
  if (view.name.empty())
    return marks;
  marks.push_back(view.node_id.substr(0, kDigitsInHostName));
  // A twin has the name of a node that stays.
  for (std::size_t other = 0; other < machines.size(); ++other) {
    if (machines[other].init != 0 && observer.view(other).name == view.name)
      return marks;
  }
  marks.push_back(dashed(view.name));
  return marks;
}

void add_places_on(const Machine& machine, Places& places) {
  const std::string root = "/proc/" + std::to_string(machine.init) + "/root";
  std::ostringstream hosts;
  hosts << std::ifstream(root + "/etc/hosts").rdbuf();
  places["/etc/hosts on " + machine.name] = hosts ? std::optional(hosts.str()) : std::nullopt;

  // The folder shows the slots even while PostgreSQL is down.
  std::string slots;
  std::error_code absent;
  for (const auto& slot :
       std::filesystem::directory_iterator(root + "/var/lib/postgresql/data/pg_replslot", absent)) {
    slots += slot.path().filename().string() + " ";
  }
  places["the slots on " + machine.name] = slots;

  if (!processes_of(machine.init, "haproxy").empty())
    places["HAProxy on " + machine.name] = ask_haproxy(machine.init);
}

}  // namespace

std::string traces_of(const Machines& machines, const Observer& observer, std::size_t node) {
  if (machines[node].init != 0)
    return "its container";
  const auto cluster = observer.cluster();
  if (!cluster || !observer.writable())
    return "etcd (no answer)";
  const auto identity = observer.view(node).identity;
  if (identity && cluster->find(identity->second) != nullptr)
    return "etcd's members";

  Places places;
  for (const EtcdMember& member : cluster->members)
    places["etcd's member " + hex(member.id)] = member.name;
  for (const auto& [key, value] : cluster->about_nodes)
    places["the key " + key] = dashed(key) + value;
  for (const Machine& machine : machines) {
    if (machine.init != 0)
      add_places_on(machine, places);
  }

  const Words marks = marks_of(machines, observer, node);
  std::string traces;
  for (const auto& [place, content] : places) {
    const std::string text = dashed(content.value_or(""));
    const auto appears = [&text](const std::string& mark) {
      return text.find(mark) != std::string::npos;
    };
    if (content && std::ranges::none_of(marks, appears))
      continue;
    traces += (traces.empty() ? "" : ", ") + place + (content ? "" : " (no answer)");
  }
  return traces;
}

}  // namespace fluxpg::harness
