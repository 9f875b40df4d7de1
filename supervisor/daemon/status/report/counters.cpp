#include "supervisor/daemon/status/report/counters.hpp"

namespace fluxpg::report {

Counts with_earlier_names(const Counts& counters) {
  // By the part before the first dot: "discovery_bad_answers.timeout" was "discovery.bad.timeout".
  static const std::map<std::string, std::string> kEarlier = {
      {"discovery_bad_answers", "discovery.bad"},
      {"discovery_good_answers", "discovery.good"},
      {"gossip_ill_health", "gossip.ill_health"},
  };
  Counts all = counters;
  for (const auto& [key, value] : counters) {
    const auto earlier = kEarlier.find(key.substr(0, key.find('.')));
    if (earlier != kEarlier.end())
      all[earlier->second + key.substr(earlier->first.size())] = value;
  }
  return all;
}

}  // namespace fluxpg::report
