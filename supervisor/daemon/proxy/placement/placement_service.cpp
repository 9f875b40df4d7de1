// Measures what the agents need to place the primary: this node's round trips and, on the primary,
// the traffic and the obstacles.
#include <filesystem>
#include <utility>

#include "base/search.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/own_server.hpp"
#include "supervisor/daemon/proxy/haproxy_process.hpp"
#include "supervisor/daemon/proxy/placement/formats.hpp"
#include "supervisor/daemon/proxy/placement/queries.hpp"

namespace fluxpg::daemon {
namespace placement {
namespace {

constexpr Duration kCountEvery = seconds(3);
constexpr Duration kHeardWithin = seconds(7);
constexpr Duration kRestAfterObstacle = seconds(3);
// The search for unlogged tables lists all files, and they may stay for ever.
constexpr int kRestFactorAfterObstacle = 50;

Duration oldest_local_transaction(const supervisor::NodeStatus& status, const NodeId& node) {
  const auto* member = find_where(
      status.members, [&node](const supervisor::MemberRow& row) { return row.node == node; });
  return member != nullptr && member->reads ? member->reads->oldest_local_transaction : Duration{};
}

class PlacementService final : public Service {
 public:
  explicit PlacementService(const Surroundings& around)
      : around_(around),
        context_(around.context),
        haproxy_(haproxy_socket(context_)),
        session_(context_),
        meter_(supervisor::PlacementSettings{.primary_on = "",
                                             .move_after = context_.settings.move_after}
                   .traffic_window()) {}

  void look(const supervisor::NodeStatus& status) override {
    const bool leads = around_.server.state() == ServerState::kPrimary;
    if (leads && status.awaits_calm && !session_.busy() && now() >= next_search_)
      search_obstacle(status.has("slot-not-copied"));
    if (now() >= next_count_) {
      next_count_ = now() + kCountEvery;
      if (leads && !counting_)
        count(status.addresses);
      post(around_.board, own_report(status, leads));
    }
    for (const Posting& posting : around_.board.read(kPlacementTopic, kHeardWithin)) {
      if (auto report = report_from_bulletin(posting.text))
        context_.feed(supervisor::PlacementHeard{posting.node, posting.heard, std::move(*report),
                                                 oldest_local_transaction(status, posting.node)});
    }
  }

 private:
  TimePoint now() const { return context_.now().boot; }

  // HAProxy is asked second, so that it knows each origin that the counters have.
  void count(const std::map<std::string, std::string>& addresses) {
    counting_ = true;
    session_.run({kCounters}, [this, addresses](const SqlResult& rows) {
      counting_ = rows && rows->size() == 1;
      if (!counting_)
        return;
      haproxy_("origins", [this, addresses, row = rows->front(),
                           at = now()](const Expected<std::string, std::string>& origins) {
        counting_ = false;
        if (origins)
          meter_.take(at, row.at(0),
                      counts_from(row.at(1), *origins, around_.self.name, addresses));
      });
    });
  }

  void search_obstacle(bool slot_lacks_copy) {
    session_.run({kObstacle}, [this, slot_lacks_copy, asked_at = now()](const SqlResult& rows) {
      std::string obstacle = rows && rows->size() == 1
                                 ? rows->front().at(0)
                                 : "the primary to tell of its sessions and tables";
      if (obstacle.empty() && slot_lacks_copy)
        obstacle = "the standbys to have a copy of each slot";
      const Duration took = std::min<Duration>(now() - asked_at, seconds(1));
      if (!obstacle.empty())
        next_search_ = now() + std::max(kRestAfterObstacle, kRestFactorAfterObstacle * took);
      context_.feed(supervisor::SessionsSeen{asked_at, std::move(obstacle)});
    });
  }

  supervisor::PlacementReport own_report(const supervisor::NodeStatus& status, bool leads) const {
    supervisor::PlacementReport report{status.own_round_trips(), std::nullopt,
                                       context_.settings.primary_on};
    const auto* own = find_where(status.members, [&status](const supervisor::MemberRow& row) {
      return row.node == status.self;
    });
    report.reads_locally = own != nullptr && own->reads && own->reads->share;
    if (auto loads = leads ? meter_.loads(now()) : std::nullopt) {
      std::error_code error;
      report.traffic = {std::move(*loads),
                        static_cast<std::uint32_t>(around_.server.sample().needed),
                        std::filesystem::exists(
                            context_.settings.postgres_data_dir + "/" FLUXPG_PRIMARY_MOVES, error)};
    }
    return report;
  }

  const Surroundings& around_;
  const Context& context_;
  HaproxyProcess::Ask haproxy_;
  SqlSession session_;
  supervisor::health::TrafficMeter meter_;
  bool counting_ = false;
  TimePoint next_count_{};
  TimePoint next_search_{};
};

}  // namespace
}  // namespace placement

std::unique_ptr<Service> make_placement(const Surroundings& around) {
  return std::make_unique<placement::PlacementService>(around);
}

}  // namespace fluxpg::daemon
