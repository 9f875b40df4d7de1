// Prints the bytes of the frames that a node sends in a second, in a healthy cluster with a writer.
#include <gtest/gtest.h>

#include <iostream>
#include <numeric>

#include "gossip/wire/codec.hpp"
#include "supervisor/daemon/runtime/report_codec.hpp"
#include "tests/unit/gossip/core/network.hpp"
#include "tests/unit/supervisor/core/view/reporters.hpp"

namespace fluxpg::daemon::test {
namespace {

using gossip::test::info_of;
using supervisor::test::Reporters;
using Rates = std::vector<double>;  // by node

// Pings, exchanges, and the statements for which Observer::ask_others asks each voter every 10 s.
void add_probes(Rates& rates) {
  constexpr int kSeconds = 40;
  const std::size_t voters = std::min<std::size_t>(rates.size(), 5);
  gossip::test::Network network(rates.size(), 1);
  const auto statement = [](void*, const Now&, const Nonce& nonce) {
    gossip::Statement made{info_of(0).id, nonce, info_of(0).member, info_of(0).cluster, seconds(1), {}};
    made.signature.bytes.fill(1);
    return std::optional(made);
  };
  for (std::size_t voter = 0; voter < voters; ++voter) network.node(voter).set_statement_source(statement, nullptr);
  network.run(minutes(3));  // until the news of the start has been passed on
  for (std::size_t node = 0; node < rates.size(); ++node) rates[node] -= static_cast<double>(network.bytes_sent_by(node)) / kSeconds;
  for (int second = 0; second < kSeconds; second += 10) {
    for (std::size_t node = 0; node < rates.size(); ++node) {
      for (std::size_t voter = 0; voter < voters; ++voter) {
        if (voter != node) network.inject(node, gossip::ProbeNow{info_of(voter).id, true});
      }
    }
    network.run(seconds(10));
  }
  for (std::size_t node = 0; node < rates.size(); ++node) rates[node] += static_cast<double>(network.bytes_sent_by(node)) / kSeconds;
}

void post_vitals(Reporters& all, std::size_t node, std::uint64_t second) {
  const bool leads = node == 0;
  supervisor::health::Report report;
  report.answers = report.fit = report.roomy = true;
  report.primary = leads;
  report.streams = report.hears_primary = report.primary_commits = !leads;
  report.received = report.replayed = 5'000'000'000 + second;
  report.free_mb = 15'000;
  report.ports = {{"5433", ""}, {"5434", ""}, {"6432", ""}};
  all.set(node, report);
}

// The first node is the primary, and each node has clients.
void post_steady_topics(Reporters& all, std::size_t node, std::size_t nodes) {
  supervisor::PlacementReport report;
  if (node == 0) report.traffic.emplace();
  for (std::size_t other = 0; other < nodes; ++other) {
    if (other != node) report.round_trips_ms[info_of(other).name] = 60;
    if (report.traffic) report.traffic->loads[info_of(other).name] = {50.25, 5.25};
  }
  all.set(node, report);
  all.set(node, supervisor::RouteReport{info_of(node).name,
                                        node == 0 ? supervisor::ServerState::kPrimary : supervisor::ServerState::kStandby, 300});
  supervisor::VariablesReport variables{{{"stage", {"3"}}}};
  for (const char* name : {"POSTGRES_SETTINGS", "POSTGRES_SUPERUSER_PASSWORD", "SYNCHRONOUS", "accepted", "secret"})
    variables.variables[name] = {"123456789012"};
  all.set(node, variables);
  all.set(node, report_in({{}, "dumps", R"({"dumps":[[1798858800,80740352]],"is_ready":true,"is_standby":true})"})->part);
  all.set(node, report_in({{}, "upgrade", R"({"is_calm":true,"major":17})"})->part);
}

void add_bulletins(Rates& rates) {
  const std::size_t round = 2 * rates.size();  // seconds
  Reporters boards(rates.size());
  for (std::size_t node = 0; node < rates.size(); ++node) {
    post_steady_topics(boards, node, rates.size());
    post_vitals(boards, node, 0);
  }
  boards.now += minutes(10);  // the start is no news any more
  boards.pass(2);
  boards.passes = [&](std::size_t from, const supervisor::ReportHeard& heard) {
    gossip::Bulletin bulletin = bulletin_of(heard.node, info_of(0).cluster, heard.part);
    bulletin.grace_ms = static_cast<std::uint32_t>(to_ms(heard.grace));
    rates[from] += static_cast<double>(wire::encode(bulletin).size()) / static_cast<double>(round);
    return true;
  };
  for (std::size_t second = 1; second <= round; ++second) {
    for (std::size_t node = 0; node < rates.size(); ++node) post_vitals(boards, node, second);
    boards.pass(1);
  }
}

struct Cost {
  double mean = 0;
  double busiest = 0;
};

Cost cost_at(std::size_t nodes) {
  Rates rates(nodes);
  add_probes(rates);
  add_bulletins(rates);
  const Cost cost{std::reduce(rates.begin(), rates.end()) / static_cast<double>(nodes), std::ranges::max(rates)};
  std::cout << nodes << " nodes: mean " << cost.mean << " bytes/s, busiest " << cost.busiest << " bytes/s\n";
  return cost;
}

TEST(GossipTraffic, TenTimesTheNodesCostAtMostThreeTimesAsMuch) {
  for (const std::size_t nodes : {3U, 10U}) {
    const Cost few = cost_at(nodes);
    const Cost many = cost_at(10 * nodes);
    EXPECT_LE(many.mean, 3 * few.mean);
    EXPECT_LE(many.busiest, 3 * few.busiest);
  }
}

}  // namespace
}  // namespace fluxpg::daemon::test
