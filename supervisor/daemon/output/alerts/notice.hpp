// What a node tells the others about alerts. They agree by gossip, because etcd is silent when an
// alert matters most.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "supervisor/daemon/output/events/problems.hpp"

namespace fluxpg::daemon::alerts {

using events::Gravity;

// The last message about the cluster's health that the webhook has taken.
struct Told {
  std::uint32_t serial = 0;
  Gravity gravity = Gravity::kHealthy;
  // The fingerprints of all that were told since the cluster was healthy.
  std::set<std::string> problems;
  bool operator==(const Told&) const = default;
};
// After a partition, each side may have sent its own message. The graver one needs the answer.
const Told& later(const Told& a, const Told& b);

// The names of the fields are those of the bulletin's JSON.
struct Notice {
  std::string name;
  Gravity gravity = Gravity::kHealthy;
  Gravity lasting = Gravity::kHealthy;  // for ALERT_AFTER
  Gravity heard = Gravity::kHealthy;    // from all notices; for nodes that do not hear each other
  bool commits = false;                 // it sees a majority and a working primary
  std::map<std::string, std::string> problems;  // the lasting ones, by their fingerprints
  std::set<std::string> codes;                  // of these

  Told told;
  std::set<std::string> failovers;  // the recent ones that were told

  bool wants = false;  // to send a message
  bool sends = false;
  bool limited = false;  // the webhook has asked for a pause
  std::string backs;     // the node that may send
  bool operator==(const Notice&) const = default;
};

std::string notice_text(const Notice& notice);
// Missing fields keep their defaults, and unknown ones are ignored.
std::optional<Notice> notice_from(const std::string& text);

}  // namespace fluxpg::daemon::alerts
