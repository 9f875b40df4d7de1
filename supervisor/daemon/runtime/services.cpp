#include "supervisor/daemon/runtime/services.hpp"

#include <set>
#include <utility>

namespace fluxpg::daemon {

namespace {

std::vector<BulletinBoard::Member> members_of_board(const supervisor::NodeStatus& status) {
  std::set<NodeId> cut;
  for (const supervisor::MatrixLink& link : status.links) {
    const bool is_cut =
        link.state == gossip::LinkState::kCut || link.state == gossip::LinkState::kRefused;
    if (is_cut && link.from == status.self)
      cut.insert(link.to);
  }
  std::vector<BulletinBoard::Member> members;
  for (const supervisor::MemberRow& row : status.members) {
    const bool may_listen =
        row.gossip == gossip::State::kAlive || row.gossip == gossip::State::kSuspect;
    const bool decides = row.role == supervisor::EtcdRole::kVoter ||
                         row.postgres == supervisor::PostgresRole::kPrimary;
    const auto endpoint = endpoint_from_text(row.endpoint);
    if (may_listen && endpoint)
      members.push_back({row.node, *endpoint, row.incarnation, decides, cut.contains(row.node)});
  }
  return members;
}

}  // namespace

Services::Services(const Context& context, ProcessControl& control, const Self& self, Host host)
    : host_(std::move(host)),
      board_(
          host_.id, [&context] { return context.now().boot; }, host_.send),
      server_(context),
      surroundings_{context,
                    control,
                    self,
                    board_,
                    [this] { return status(); },
                    host_.reports,
                    server_,
                    [this] { return host_.completed(status()); }} {}

void Services::start() {
  surroundings_.context.later({}, [this] { look(); });
  services_.push_back(make_events(surroundings_));
  services_.push_back(make_alerts(surroundings_));
  services_.push_back(make_metrics(surroundings_));
  services_.push_back(make_missing_fixes(surroundings_));
  services_.push_back(make_reach(surroundings_));
  if (!surroundings_.context.settings.patroni_manage)
    return;
  services_.push_back(health::make_core_sharing(surroundings_));
  services_.push_back(health::make_vitals(surroundings_));
  services_.push_back(make_variables(surroundings_, host_.keys, host_.replicate_with));
  services_.push_back(make_creation(surroundings_));
  services_.push_back(make_setup_watch(surroundings_));
  services_.push_back(make_import_watch(surroundings_));
  services_.push_back(make_own_certificate(surroundings_));
  services_.push_back(make_capture(surroundings_));
  services_.push_back(health::make_wear(surroundings_));
  services_.push_back(make_logs(surroundings_));
  services_.push_back(make_routing(surroundings_));
  services_.push_back(make_planned_changes(surroundings_));
  services_.push_back(make_read_shares(surroundings_));
  services_.push_back(make_placement(surroundings_));
  services_.push_back(health::make_diagnosis(surroundings_));
  services_.push_back(make_tools(surroundings_));
  services_.push_back(health::make_dumps(surroundings_));
  services_.push_back(make_upgrade(surroundings_));
}

void Services::look() {
  supervisor::NodeStatus seen = status();
  board_.meet(members_of_board(seen));
  for (const auto& service : services_)
    service->look(seen);
  const supervisor::NodeStatus whole = host_.completed(std::move(seen));
  for (const auto& service : services_)
    service->review(whole);
  host_.reviewed(whole);
  board_.tick();
  surroundings_.context.later(seconds(1), [this] { look(); });
}

supervisor::NodeStatus Services::status() const {
  supervisor::NodeStatus seen = host_.agent_status();
  for (const auto& service : services_)
    service->describe(seen);
  return seen;
}

void Services::prepare_stop(const std::function<void()>& done) {
  for (const auto& service : services_) {
    if (service->delays_stop(done))
      return;
  }
  done();
}

std::optional<StatusReply> Services::answer(const StatusRequest& request) {
  for (const auto& service : services_) {
    if (auto reply = service->answer(request))
      return reply;
  }
  return std::nullopt;
}

}  // namespace fluxpg::daemon
