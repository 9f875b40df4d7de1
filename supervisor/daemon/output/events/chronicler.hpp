// Turns the changes of a node's status into events. It does no I/O.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "supervisor/daemon/output/events/problems.hpp"
#include "supervisor/daemon/output/status/event.hpp"

namespace fluxpg::daemon::events {

class Chronicler {
 public:
  // A daemon that has just started knows too little. It judges the cluster after this time, or once
  // that is healthy.
  static constexpr Duration kSettle = seconds(30);
  static constexpr Duration kProblemLasts = seconds(60);

  std::vector<timeline::Event> look(const Now& now, const supervisor::NodeStatus& status);

 private:
  struct Known {
    bool live = false;
    bool replica = false;
  };
  timeline::Event& note(const std::string& kind, const char* level, const std::string& node,
                        const std::string& text);
  void note_members(const supervisor::NodeStatus& status);
  void note_decisions(const supervisor::NodeStatus& status);
  void note_work(const supervisor::NodeStatus& status);
  void note_upgrade(const supervisor::NodeStatus& status);
  void note_cluster(const supervisor::NodeStatus& status);
  void note_health(const supervisor::NodeStatus& status);
  void note_problems(const supervisor::NodeStatus& status);

  Now now_{};
  std::vector<timeline::Event> noted_;
  std::optional<TimePoint> started_;
  bool settled_ = false;
  TimePoint out_of_touch_{};  // when this node last had no majority
  TimePoint writable_at_{};
  std::map<std::string, Known> members_;
  std::pair<ClusterId, Epoch> decided_;
  std::map<std::string, TimePoint> work_;
  std::string upgrade_;  // its step, or why it does not go on
  std::uint32_t major_ = 0;
  ClusterId cluster_;
  supervisor::Evictions evictions_ = supervisor::Evictions::kEnforced;
  std::optional<Gravity> gravity_;
  Lasting lasting_;
  std::set<std::string> named_;  // problems that an event has told
};

// From the backup program's figures. nullopt: there is no backup.
std::optional<timeline::Event> backup_event(supervisor::Figures figures, std::int64_t now_ms,
                                            bool on_primary);

}  // namespace fluxpg::daemon::events
