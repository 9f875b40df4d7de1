// Decides which alert is due, and whether this node sends it. It does no I/O.
#pragma once

#include <array>

#include "supervisor/daemon/output/alerts/webhook.hpp"

namespace fluxpg::daemon::alerts {

// A message is due while the cluster differs from what was told. So there is no queue that a dying
// node could take along.
class Alerter {
 public:
  static constexpr int kAttempts = 10;  // of one node for one message

  Alerter(TimePoint now, Duration after);

  // Takes over what was told, from another node or from this one's last run.
  void learn(TimePoint now, const Notice& other);
  void failed_over(const timeline::Event& failover);
  // Call it once a second, and post notice() afterwards. Send the message that it returns, and then
  // call sent().
  std::optional<Message> look(TimePoint now, const supervisor::NodeStatus& status,
                              const std::vector<Notice>& others);
  // False if this node has given the message up.
  bool sent(TimePoint now, const Delivery& delivery);
  const Notice& notice() const { return own_; }

 private:
  struct Due {
    Message message;
    Notice effect;  // what the nodes learn if the webhook takes it
  };
  struct Attempts {
    int made = 0;
    TimePoint next{};
    TimePoint due{};  // when the message last was
  };
  void forget(TimePoint now);
  // Sets `name`, `gravity`, `lasting`, `commits`, `problems` and `codes` of the own notice.
  void look_at_own_troubles(TimePoint now, const supervisor::NodeStatus& status);
  void weigh(TimePoint now, const supervisor::NodeStatus& status,
             const std::vector<Notice>& others);
  std::optional<Gravity> news(TimePoint now, const std::vector<Notice>& others) const;
  std::vector<Due> due(TimePoint now, const supervisor::NodeStatus& status,
                       const std::vector<Notice>& others) const;
  // Sets `backs` of the own notice. True if this node may begin to send.
  bool is_elected(TimePoint now, const std::vector<Notice>& others);

  TimePoint started_;
  Duration after_;
  bool was_healthy_ = false;
  events::Lasting troubles_;              // of this node
  std::optional<TimePoint> first_since_;  // in the election of the sender
  Notice own_;
  Gravity lasting_ = Gravity::kHealthy;  // of the cluster
  std::array<TimePoint, 4> reached_;     // when it was last at least so grave
  std::vector<TimePoint> recent_;        // messages about the health
  std::vector<timeline::Event> untold_;
  std::map<std::string, TimePoint> told_failovers_;
  std::map<std::string, Attempts> attempts_;  // by the message's id
  std::optional<Due> sending_;
  TimePoint limited_until_{};
};

}  // namespace fluxpg::daemon::alerts
