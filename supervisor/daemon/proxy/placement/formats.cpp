#include "supervisor/daemon/proxy/placement/formats.hpp"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <sstream>

#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/status/event.hpp"

namespace fluxpg::daemon::placement {

namespace {

using nlohmann::json;

constexpr std::uint64_t kOwnOrigin = 0;
constexpr std::size_t kLongestWhy = 300;
constexpr double kGreatestAgeMs = 1e12;  // far beyond any real age, and fits into a Duration

double in_hundredths(double rate) {
  return std::round(100 * rate) / 100;
}

json share_as_json(std::optional<double> share) {
  return share ? json(in_hundredths(*share)) : json(nullptr);
}

std::optional<double> share_from(const json& share) {
  if (share.is_null())
    return std::nullopt;
  return std::clamp(share.get<double>(), 0.0, 1.0);
}

// Empty unless exactly one node has this address.
std::string node_at(const std::string& address,
                    const std::map<std::string, std::string>& addresses) {
  const auto is_there = [&address](const auto& node) { return node.second == address; };
  return std::ranges::count_if(addresses, is_there) == 1
             ? std::ranges::find_if(addresses, is_there)->first
             : "";
}

}  // namespace

std::string to_bulletin(const supervisor::PlacementReport& report) {
  json said{{"round_trips_ms", report.round_trips_ms},
            {"primary_on", report.primary_on},
            {"reads_locally", report.reads_locally}};
  if (const auto& traffic = report.traffic) {
    json loads = json::object();
    for (const auto& [name, load] : traffic->loads)
      loads[name] = {{"trips", in_hundredths(load.trips)},
                     {"commits", in_hundredths(load.commits)}};
    said["traffic"] = {{"loads", loads},
                       {"confirmations", traffic->confirmations},
                       {"moves_by_default", traffic->moves_by_default}};
  }
  return ascii_json(said);
}

std::optional<supervisor::PlacementReport> report_from_bulletin(const std::string& text) try {
  const json said = json::parse(text);
  supervisor::PlacementReport report{said.at("round_trips_ms"), std::nullopt, said.at("primary_on"),
                                     said.at("reads_locally")};
  if (!said.contains("traffic"))
    return report;
  const json& traffic = said.at("traffic");
  report.traffic = {{}, traffic.at("confirmations"), traffic.at("moves_by_default")};
  for (const auto& [name, rates] : traffic.at("loads").items()) {
    const supervisor::Load load{rates.at("trips"), rates.at("commits")};
    if (load.trips < 0 || load.commits < 0)
      return std::nullopt;
    report.traffic->loads[name] = load;
  }
  return report;
} catch (const json::exception&) {
  return std::nullopt;
}

std::string to_bulletin(const supervisor::LocalReads& reads) {
  json said{{"local", reads.local},
            {"primary", reads.primary},
            {"share", share_as_json(reads.share)},
            {"why", reads.why}};
  said["oldest_transaction_ms"] = to_ms(reads.oldest_local_transaction);
  if (const auto& trips = reads.trips) {
    said["trips"] = {{"local", trips->local},
                     {"primary", trips->primary},
                     {"share", share_as_json(trips->share)},
                     {"primary_last_minute", trips->primary_last_minute}};
  }
  return ascii_json(said);
}

std::optional<supervisor::LocalReads> reads_from_bulletin(const std::string& text) try {
  const json said = json::parse(text);
  supervisor::LocalReads reads{said.at("local"), said.at("primary"), std::nullopt,
                               timeline::plain(text_at(said, "why"), kLongestWhy)};
  reads.share = share_from(said.at("share"));
  // Nodes of 0.4.0 send none of the following.
  const double oldest_ms =
      std::clamp(said.value("oldest_transaction_ms", 0.0), 0.0, kGreatestAgeMs);
  reads.oldest_local_transaction = milliseconds(std::llround(oldest_ms));
  if (said.contains("trips")) {
    const json& trips = said.at("trips");
    reads.trips = {trips.at("local"), trips.at("primary"), share_from(trips.at("share")),
                   trips.at("primary_last_minute")};
  }
  return reads;
} catch (const json::exception&) {
  return std::nullopt;
}

// This text grows with the cluster, and a move rests on minutes of its figures. So even the voters
// get them in turn.
void post(BulletinBoard& board, const supervisor::PlacementReport& report) {
  const json gist =
      json::array({report.primary_on, report.reads_locally, report.traffic.has_value()});
  board.post(kPlacementTopic, to_bulletin(report), ascii_json(gist),
             BulletinBoard::Figures::kCanWait);
}

void post(BulletinBoard& board, const supervisor::LocalReads& reads) {
  const json gist =
      json::array({reads.why, reads.oldest_local_transaction > supervisor::kLongTransaction});
  board.post(kReadSharesTopic, to_bulletin(reads), ascii_json(gist),
             BulletinBoard::Figures::kCanWait);
}

supervisor::health::TrafficMeter::Counts counts_from(
    const std::string& counters, const std::string& origins, const std::string& self,
    const std::map<std::string, std::string>& addresses) {
  std::map<std::uint64_t, std::string> nodes{{kOwnOrigin, self}};
  std::uint64_t number = 0;
  std::istringstream numbered(origins);
  for (std::string address; numbered >> number >> address;)
    nodes.try_emplace(number, node_at(address, addresses));
  supervisor::health::TrafficMeter::Counts counts;
  std::istringstream counted(counters);
  for (std::uint64_t trips = 0, commits = 0, remaining = 0;
       counted >> number >> trips >> commits >> remaining;) {
    // What another node has sent did cross the network, whatever the forecast says.
    counts[number] = {nodes[number], number == kOwnOrigin ? remaining : trips, commits};
  }
  return counts;
}

}  // namespace fluxpg::daemon::placement
