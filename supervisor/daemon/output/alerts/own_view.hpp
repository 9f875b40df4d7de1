// Finds out which troubles have lasted on this node.
#pragma once

#include "supervisor/daemon/output/alerts/notice.hpp"

namespace fluxpg::daemon::alerts {

class OwnView {
 public:
  // At least so long, a daemon waits for its first health.
  static constexpr Duration kFirstStart = seconds(60);

  explicit OwnView(Duration after) : after_(after) {}
  // Sets `name`, `gravity`, `lasting`, `commits` and `problems`.
  void look(TimePoint now, const supervisor::NodeStatus& status, Notice& own);

 private:
  Duration after_;
  bool was_healthy_ = false;
  events::Lasting lasting_;
};

}  // namespace fluxpg::daemon::alerts
