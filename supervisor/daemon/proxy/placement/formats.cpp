#include "supervisor/daemon/proxy/placement/formats.hpp"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <sstream>

#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/status/event.hpp"

namespace fluxpg::runtime::placement {

namespace {

using nlohmann::json;

constexpr std::size_t kLongestWhy = 300;

double in_hundredths(double rate) { return std::round(100 * rate) / 100; }

// Empty unless exactly one node has this address.
std::string node_at(const std::string& address, const std::map<std::string, std::string>& addresses) {
  const auto is_there = [&address](const auto& node) { return node.second == address; };
  return std::ranges::count_if(addresses, is_there) == 1 ? std::ranges::find_if(addresses, is_there)->first : "";
}

}  // namespace

std::string to_bulletin(const supervisor::PlacementReport& report) {
  json said{{"round_trips_ms", report.round_trips_ms}, {"primary_on", report.primary_on}, {"reads_locally", report.reads_locally}};
  if (const auto& traffic = report.traffic) {
    json loads = json::object();
    for (const auto& [name, load] : traffic->loads)
      loads[name] = {{"trips", in_hundredths(load.trips)}, {"commits", in_hundredths(load.commits)}};
    said["traffic"] = {{"loads", loads}, {"confirmations", traffic->confirmations}, {"moves_by_default", traffic->moves_by_default}};
  }
  return ascii_json(said);
}

std::optional<supervisor::PlacementReport> report_from_bulletin(const std::string& text) try {
  const json said = json::parse(text);
  supervisor::PlacementReport report{said.at("round_trips_ms"), std::nullopt, said.at("primary_on"), said.at("reads_locally")};
  if (!said.contains("traffic")) return report;
  const json& traffic = said.at("traffic");
  report.traffic = {{}, traffic.at("confirmations"), traffic.at("moves_by_default")};
  for (const auto& [name, rates] : traffic.at("loads").items()) {
    const supervisor::Load load{rates.at("trips"), rates.at("commits")};
    if (load.trips < 0 || load.commits < 0) return std::nullopt;
    report.traffic->loads[name] = load;
  }
  return report;
} catch (const json::exception&) {
  return std::nullopt;
}

std::string to_bulletin(const supervisor::LocalReads& reads) {
  const json share = reads.share ? json(in_hundredths(*reads.share)) : json(nullptr);
  return ascii_json(json{{"local", reads.local}, {"primary", reads.primary}, {"share", share}, {"why", reads.why}});
}

std::optional<supervisor::LocalReads> reads_from_bulletin(const std::string& text) try {
  const json said = json::parse(text);
  supervisor::LocalReads reads{said.at("local"), said.at("primary"), std::nullopt, timeline::plain(text_at(said, "why"), kLongestWhy)};
  if (!said.at("share").is_null()) reads.share = std::clamp(said.at("share").get<double>(), 0.0, 1.0);
  return reads;
} catch (const json::exception&) {
  return std::nullopt;
}

vitals::TrafficMeter::Counts counts_from(const std::string& counters, const std::string& origins, const std::string& self,
                                         const std::map<std::string, std::string>& addresses) {
  std::map<std::uint64_t, std::string> nodes{{0, self}};
  std::uint64_t number = 0;
  std::istringstream numbered(origins);
  for (std::string address; numbered >> number >> address;) nodes.try_emplace(number, node_at(address, addresses));
  vitals::TrafficMeter::Counts counts;
  std::istringstream counted(counters);
  for (std::uint64_t trips = 0, commits = 0; counted >> number >> trips >> commits;) counts[number] = {nodes[number], trips, commits};
  return counts;
}

}  // namespace fluxpg::runtime::placement
