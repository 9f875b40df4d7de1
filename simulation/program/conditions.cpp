#include "simulation/program/conditions.hpp"

#include <algorithm>

#include "simulation/timeline/fault_text.hpp"

namespace fluxpg::simulation {

namespace {

using timeline::listed;

constexpr int kKilled = 137;
constexpr std::size_t kMostPairs = 3;  // more cut links are shown as one condition

void add_host(const Simulation& sim, std::size_t index, std::vector<Condition>& out) {
  const Host& host = sim.host(index);
  const std::string& name = host.name;
  const bool etcd = sim.etcd().running(index);
  const auto add = [&](const std::string& text, const std::string& end) {
    out.push_back({text, index, end});
  };
  if (!host.there)
    return add(name + " loses power", name + " has power again");
  if (!host.daemon && !etcd && !host.patroni)
    return add(name + " killed", name + " starts again");
  if (host.stopped)
    return add(host.suspended ? "machine of " + name + " suspended" : name + " frozen",
               name + " runs again");
  if (!host.daemon)
    add("fluxpgd on " + name + " killed", "fluxpgd on " + name + " starts again");
  if (host.daemon_hangs)
    add("fluxpgd on " + name + " frozen", "fluxpgd on " + name + " runs again");
  if (host.etcd_hangs)
    add("etcd on " + name + " frozen", "etcd on " + name + " runs again");
  const etcd_model::ProcessState& process = sim.etcd().process(index);
  if (process.state == etcd_model::ProcessState::State::kExited && process.exit_code == kKilled) {
    add("etcd on " + name + " killed", "etcd on " + name + " starts again");
  }
}

void add_row(const Simulation& sim, std::size_t index, std::vector<Condition>& out) {
  const Host& host = sim.host(index);
  std::size_t lists = 0;
  for (std::size_t backend = 0; backend < sim.flux().backends(); ++backend)
    lists += sim.flux().lists(backend, host.address) ? 1U : 0U;
  if (lists == sim.flux().backends())
    return;
  const std::string end = "Flux lists " + host.name + " again";
  out.push_back({lists == 0 ? "Flux no longer lists " + host.name
                            : "some Flux servers do not list " + host.name,
                 index, end});
}

// Cut links of one kind: all traffic, only gossip, or all but PostgreSQL.
class Links {
 public:
  template <class Blocked>
  Links(const Simulation& sim, const std::vector<bool>& started, const Blocked& blocked,
        std::string suffix)
      : sim_(sim), suffix_(std::move(suffix)) {
    for (std::size_t i = 0; i < sim.hosts(); ++i) {
      if (started[i])
        hosts_.push_back(i);
    }
    const std::size_t count = hosts_.size();
    blocked_.assign(count, std::vector<bool>(count, false));
    for (std::size_t a = 0; a < count; ++a) {
      for (std::size_t b = 0; b < count; ++b)
        blocked_[a][b] = a != b && blocked(hosts_[a], hosts_[b]);
    }
  }

  // Describes isolated nodes first, then groups, then single links.
  void describe(std::vector<Condition>& out) {
    if (hosts_.size() < 2)
      return;
    for (std::size_t node = 0; node < hosts_.size(); ++node)
      lonely(node, out);
    if (!groups(out))
      pairs(out);
  }

 private:
  const std::string& name(std::size_t node) const { return sim_.host(hosts_[node]).name; }

  void lonely(std::size_t node, std::vector<Condition>& out) {
    bool hears = false;
    bool reaches = false;
    for (std::size_t peer = 0; peer < hosts_.size(); ++peer) {
      hears = hears || (peer != node && !blocked_[peer][node]);
      reaches = reaches || (peer != node && !blocked_[node][peer]);
    }
    if (hears && reaches)
      return;
    const std::string text = hears     ? name(node) + " reaches no other node"
                             : reaches ? name(node) + " receives nothing"
                                       : name(node) + " cut off from all others";
    out.push_back({text + suffix_, hosts_[node], name(node) + " is connected again"});
    alone_.push_back(node);
  }

  bool is_alone(std::size_t node) const {
    return std::find(alone_.begin(), alone_.end(), node) != alone_.end();
  }

  // True if the nodes form two or more groups, and all links inside each group work.
  bool groups(std::vector<Condition>& out) const {
    std::vector<std::vector<std::size_t>> all;
    for (std::size_t node = 0; node < hosts_.size(); ++node) {
      if (is_alone(node))
        continue;
      std::vector<std::size_t>* mine = nullptr;
      for (auto& group : all) {
        const auto linked = std::count_if(group.begin(), group.end(), [&](std::size_t peer) {
          return !blocked_[node][peer] && !blocked_[peer][node];
        });
        const auto cut = std::count_if(group.begin(), group.end(), [&](std::size_t peer) {
          return blocked_[node][peer] && blocked_[peer][node];
        });
        if (linked == static_cast<std::ptrdiff_t>(group.size()))
          mine = &group;
        if (linked != static_cast<std::ptrdiff_t>(group.size()) &&
            cut != static_cast<std::ptrdiff_t>(group.size()))
          return false;
      }
      if (mine == nullptr)
        mine = &all.emplace_back();
      mine->push_back(node);
    }
    if (all.size() < 2)
      return true;  // only isolated nodes have cut links
    std::string text = "network split: ";
    for (const auto& group : all) {
      std::vector<std::string> names;
      for (const std::size_t node : group)
        names.push_back(name(node));
      text += (&group == &all.front() ? "" : " | ") + listed(names);
    }
    out.push_back({text + suffix_, std::nullopt, "the network is whole again"});
    return true;
  }

  void pairs(std::vector<Condition>& out) const {
    std::vector<Condition> found;
    for (std::size_t a = 0; a < hosts_.size(); ++a) {
      for (std::size_t b = a + 1; b < hosts_.size(); ++b) {
        if (is_alone(a) || is_alone(b) || (!blocked_[a][b] && !blocked_[b][a]))
          continue;
        const std::string both = name(a) + " and " + name(b);
        const std::string text = blocked_[a][b] && blocked_[b][a]
                                     ? both + " cut off from each other"
                                 : blocked_[a][b] ? name(a) + " does not reach " + name(b)
                                                  : name(b) + " does not reach " + name(a);
        found.push_back({text + suffix_, std::nullopt, both + " are connected again"});
      }
    }
    if (found.size() <= kMostPairs) {
      out.insert(out.end(), found.begin(), found.end());
    } else {
      out.push_back({std::to_string(found.size()) + " links between nodes cut" + suffix_,
                     std::nullopt, "these links work again"});
    }
  }

  const Simulation& sim_;
  std::string suffix_;
  std::vector<std::size_t> hosts_;
  std::vector<std::vector<bool>> blocked_;  // [from][to]
  std::vector<std::size_t> alone_;
};

}  // namespace

std::vector<Condition> conditions(const Simulation& sim, const std::vector<bool>& started) {
  std::vector<Condition> out;
  for (std::size_t i = 0; i < sim.hosts(); ++i) {
    if (started[i])
      add_host(sim, i, out), add_row(sim, i, out);
  }
  const Network& network = sim.network();
  Links(
      sim, started, [&network](std::size_t a, std::size_t b) { return !network.passes(a, b); }, "")
      .describe(out);
  const auto cuts = [&network](std::size_t a, std::size_t b, simulation::Service service) {
    return network.passes(a, b) && !network.passes(a, b, service);
  };
  const auto gossip = [&cuts](std::size_t a, std::size_t b) {
    return cuts(a, b, simulation::Service::kGossip) && !cuts(a, b, simulation::Service::kEtcd);
  };
  const auto all_but_postgres = [&cuts](std::size_t a, std::size_t b) {
    return cuts(a, b, simulation::Service::kGossip) && cuts(a, b, simulation::Service::kEtcd);
  };
  Links(sim, started, gossip, " (gossip only)").describe(out);
  Links(sim, started, all_but_postgres, " (all but PostgreSQL)").describe(out);
  return out;
}

}  // namespace fluxpg::simulation
