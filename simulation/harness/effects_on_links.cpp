// Cut and lossy links between nodes. Clients and the Flux API can still reach every node.
#include <algorithm>
#include <memory>

#include "simulation/harness/containers/packet_delay.hpp"
#include "simulation/harness/effects.hpp"

namespace fluxpg::harness {

namespace {

using scenario::ResolvedFault;
using Problem = std::optional<std::string>;
using Nodes = std::vector<std::size_t>;
using Cuts = std::vector<Cut>;

const std::vector<int> kGossip = {Ports::kGossip};
const std::vector<int> kEtcd = {Ports::kEtcdClient, Ports::kEtcdPeer};
const std::vector<int> kPostgres = {Ports::kPostgres};
const std::vector<int> kAllButPostgres = {Ports::kGossip, Ports::kEtcdClient, Ports::kEtcdPeer,
                                          Ports::kPatroni};
const std::vector<int> kAllPorts = {Ports::kGossip, Ports::kEtcdClient, Ports::kEtcdPeer,
                                    Ports::kPatroni, Ports::kPostgres};

Nodes everybody(const Site& site) {
  Nodes all;
  for (std::size_t node = 0; node < site.machines.size(); ++node)
    all.push_back(node);
  return all;
}

// Links from each node to each peer, and back if `both_ways`.
Cuts between(const Site& site, const ResolvedFault& fault, const std::vector<int>& ports,
             bool both_ways) {
  Cuts cuts;
  for (const std::size_t node : fault.on) {
    for (const std::size_t peer : fault.to.empty() ? everybody(site) : fault.to) {
      if (peer == node)
        continue;
      const Cut there{node, peer, ports};
      const Cut back{peer, node, ports};
      if (std::count(cuts.begin(), cuts.end(), there) == 0)
        cuts.push_back(there);
      if (both_ways && std::count(cuts.begin(), cuts.end(), back) == 0)
        cuts.push_back(back);
    }
  }
  return cuts;
}

Effect cut(Site& site, const Cuts& cuts) {
  return {[&site, cuts] { site.filter.add(cuts); },
          [&site, cuts] { return site.filter.problem(cuts); },
          [&site, cuts] { site.filter.remove(cuts); }};
}

Effect cut_group(Site& site, const ResolvedFault& fault) {
  ResolvedFault outside = fault;
  outside.to = everybody(site);
  std::erase_if(outside.to, [&fault](std::size_t node) {
    return std::count(fault.on.begin(), fault.on.end(), node) > 0;
  });
  return cut(site, between(site, outside, {}, true));
}

Effect make_deaf(Site& site, const ResolvedFault& fault) {
  Cuts cuts = between(site, fault, {}, false);
  for (Cut& each : cuts)
    std::swap(each.from, each.to);
  return cut(site, cuts);
}

Effect close_ports(Site& site, const ResolvedFault& fault, const std::vector<int>& ports) {
  Cuts cuts = between(site, fault, ports, false);
  for (Cut& each : cuts) {
    std::swap(each.from, each.to);
    each.incoming = true;
  }
  return cut(site, cuts);
}

Effect make_chain(Site& site, const ResolvedFault&) {
  Cuts cuts;
  for (std::size_t from = 0; from < site.machines.size(); ++from) {
    for (std::size_t to = 0; to < site.machines.size(); ++to) {
      if (from + 1 < to || to + 1 < from)
        cuts.push_back({from, to, {}});
    }
  }
  return cut(site, cuts);
}

Effect lose_packets(Site& site, const ResolvedFault& fault, const std::vector<int>& ports,
                    int percent) {
  Cuts cuts = between(site, fault, ports, true);
  for (Cut& each : cuts)
    each.percent = percent;
  return cut(site, cuts);
}

// The rule that drops packets comes first, because delayed packets pass no further rule.
Effect worsen(Site& site, const ResolvedFault& fault) {
  Cuts cuts = between(site, fault, {}, true);
  for (Cut& each : cuts)
    each.percent = 2;
  for (Cut each : Cuts(cuts)) {
    each.percent = 100, each.delays = true;
    cuts.push_back(each);
  }
  auto delays = std::make_shared<std::vector<std::unique_ptr<PacketDelay>>>();
  Effect effect = cut(site, cuts);
  effect.begin = [&site, delays, cuts] {
    for (const Machine& machine : site.machines)
      delays->push_back(std::make_unique<PacketDelay>(machine.init, kPacketDelay));
    site.filter.add(cuts);
  };
  effect.end = [&site, delays, cuts] {
    site.filter.remove(cuts);
    delays->clear();
  };
  return effect;
}

Effect heal(Site& site, const ResolvedFault&) {
  return {[&site] { site.filter.remove_all(); }, [] { return Problem(); }, nullptr};
}

}  // namespace

const Effects& effects_on_links() {
  static const Effects kAll = {
      {"host-cut-off",
       [](Site& site, const ResolvedFault& fault) {
         return cut(site, between(site, fault, {}, true));
       }},
      {"group-cut-off", cut_group},
      {"one-way-cut",
       [](Site& site, const ResolvedFault& fault) {
         return cut(site, between(site, fault, {}, false));
       }},
      {"gossip-cut-off",
       [](Site& site, const ResolvedFault& fault) {
         return cut(site, between(site, fault, kGossip, true));
       }},
      {"gossip-one-way-cut",
       [](Site& site, const ResolvedFault& fault) {
         return cut(site, between(site, fault, kGossip, false));
       }},
      {"etcd-cut-off",
       [](Site& site, const ResolvedFault& fault) {
         return cut(site, between(site, fault, kEtcd, true));
       }},
      {"postgres-cut-off",
       [](Site& site, const ResolvedFault& fault) {
         return cut(site, between(site, fault, kPostgres, true));
       }},
      {"all-but-postgres-cut-off",
       [](Site& site, const ResolvedFault& fault) {
         return cut(site, between(site, fault, kAllButPostgres, true));
       }},
      {"router-stops",
       [](Site& site, const ResolvedFault& fault) { return close_ports(site, fault, kAllPorts); }},
      {"postgres-port-closed",
       [](Site& site, const ResolvedFault& fault) { return close_ports(site, fault, kPostgres); }},
      {"deaf", make_deaf},
      {"mute",
       [](Site& site, const ResolvedFault& fault) {
         return cut(site, between(site, fault, {}, false));
       }},
      {"chain", make_chain},
      {"lossy-host",
       [](Site& site, const ResolvedFault& fault) {
         return lose_packets(site, fault, kGossip, 30);
       }},
      {"bad-links", worsen},
      {"links-heal", heal},
  };
  return kAll;
}

}  // namespace fluxpg::harness
