// Reads and writes the texts from which the nodes learn where the clients are. A malformed text
// counts as missing.
#pragma once

#include "supervisor/core/postgres/health/traffic_meter.hpp"
#include "supervisor/daemon/os/bulletin_board.hpp"

namespace fluxpg::daemon::placement {

constexpr const char* kPlacementTopic = "placement";
constexpr const char* kReadSharesTopic = "reads";

std::string to_bulletin(const supervisor::PlacementReport& report);
std::optional<supervisor::PlacementReport> report_from_bulletin(const std::string& text);
std::string to_bulletin(const supervisor::LocalReads& reads);
std::optional<supervisor::LocalReads> reads_from_bulletin(const std::string& text);
void post(BulletinBoard& board, const supervisor::PlacementReport& report);
void post(BulletinBoard& board, const supervisor::LocalReads& reads);

// `counters` is the setting fluxpg.traffic, and `origins` the answer of route.lua's command of that
// name. `addresses` are by name.
// Of the round trips of `self`, only those count that would remain if the primary were on another
// node.
supervisor::health::TrafficMeter::Counts counts_from(
    const std::string& counters, const std::string& origins, const std::string& self,
    const std::map<std::string, std::string>& addresses);

}  // namespace fluxpg::daemon::placement
