// The reports and views of a cluster on virtual time. The first five nodes are the voters.
#pragma once

#include <deque>
#include <functional>

#include "supervisor/core/view/cluster_view.hpp"
#include "supervisor/core/view/own_report.hpp"

namespace fluxpg::supervisor::test {

struct Reporters {
  explicit Reporters(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) {
      // The port is the node's index.
      nodes.push_back({.id = NodeId{{static_cast<std::uint8_t>(i + 1)}},
                       .endpoint = {"", static_cast<std::uint16_t>(i)},
                       .role = i < 5 ? EtcdRole::kVoter : EtcdRole::kNone});
      own.emplace_back(nodes.back().id);
      views.emplace_back(nodes.back().id);
    }
    meet();
  }
  void meet() {
    for (OwnReport& report : own) report.meet(now, {}, nodes);
    for (ClusterView& view : views) view.meet({}, nodes, false);
  }
  void set(std::size_t node, const ReportPart& part) {
    own[node].set(now, part, out);
    deliver(node);
  }
  void pass(int count) {
    for (int second = 0; second < count; ++second) {
      now += seconds(1);
      for (std::size_t node = 0; node < own.size(); ++node) {
        views[node].advance(now);
        own[node].repeat(now, out);
        deliver(node);
      }
    }
  }
  void deliver(std::size_t from) {
    for (const Action& action : out.take()) {
      const auto& send = std::get<SendReport>(action);
      for (const SendReport::Reader& reader : send.readers) {
        const ReportHeard heard{views[from].self(), send.part, {}, reader.grace};
        if (passes(from, heard)) views[reader.endpoint.port].take(now, heard);
      }
    }
  }

  TimePoint now{minutes(60)};
  std::vector<NodeView> nodes;
  std::deque<OwnReport> own;
  std::deque<ClusterView> views;
  NodeState state;
  Effects out{state, 1};
  std::function<bool(std::size_t from, const ReportHeard&)> passes = [](std::size_t, const ReportHeard&) { return true; };
};

}  // namespace fluxpg::supervisor::test
