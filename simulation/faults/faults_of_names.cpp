// Faults of NODES and of DNS. They replace those of the Flux API in a run with --list.
#include "simulation/faults/fault_effects.hpp"

namespace fluxpg::simulation {

namespace {

// One list is wrong at a time. Empty nodes whose lists all omit the others are a new cluster by the
// operator's own word.
void edit_nodes(Sim& sim, std::size_t host, Duration lasts) {
  std::vector<std::string> entries;
  for (std::size_t i = 0; i < sim.hosts(); ++i) {
    if (!sim.host(i).nodes.empty())
      return;
    const std::uint64_t slip = i == host ? 2 : sim.fault_random().below(3);
    if (slip != 0)
      entries.push_back(sim.host(i).name + (slip == 1 ? "-misspelt" : ""));
  }
  sim.set_nodes(host, std::move(entries));
  sim.at(lasts, [&sim, host] { sim.set_nodes(host, {}); });
}

void return_alone(Sim& sim, std::size_t host, Duration lasts) {
  sim.stop_container(host), sim.lose_disk(host);
  sim.host(host).dns_alone_until = sim.now() + lasts;
  cut_off(sim, host, lasts);
  start_again(sim, host, seconds(1));
}

}  // namespace

std::vector<FaultKind> faults_of_names() {
  return {
      {"dns-down", "no lookup of the node gets an answer",
       [](Sim& s, std::size_t h, Duration d) { s.host(h).dns_down_until = s.now() + d; }},
      {"dns-shows-only-itself", "DNS hides all other nodes from the node",
       [](Sim& s, std::size_t h, Duration d) { s.host(h).dns_alone_until = s.now() + d; }},
      {"empty-and-alone",
       "the node starts with empty disks, is cut off, and finds only itself in DNS", return_alone},
      {"nodes-mistyped", "the node restarts with a NODES that omits or misspells some others",
       edit_nodes}};
}

}  // namespace fluxpg::simulation
