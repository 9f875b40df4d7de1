// Tells HAProxy and the pool where the primary and the reader are.
#include <algorithm>
#include <utility>

#include "base/ids.hpp"
#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/own_server.hpp"
#include "supervisor/daemon/postgres/patroni_client.hpp"
#include "supervisor/daemon/proxy/haproxy_process.hpp"
#include "supervisor/daemon/proxy/planned_stop.hpp"
#include "supervisor/daemon/proxy/pool.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kReportLasts = seconds(5);
constexpr Duration kAgentReadsKey = seconds(7);  // by then the agent knows what Patroni knew
constexpr Duration kHurryFor = seconds(45);      // longer than an expiry of the leader key
constexpr std::uint64_t kUnknownCount = UINT64_MAX;

class Routing final : public Service {
 public:
  explicit Routing(const Surroundings& around)
      : around_(around),
        context_(around.context),
        haproxy_(haproxy_socket(context_)),
        server_(around.server),
        chooser_(context_.settings.replica_max_lag) {
    server_.when_changed([this] { server_changed(); });
    around.board.listen(kRouteTopic, [this](const Posting& posting) {
      heard(route_report_from_json(posting.text));
    });
    if (!is_there(kPoolDirectory))
      return;  // outside the image
    pool_.emplace(around);
    stop_.listen();
  }

  void look(const supervisor::NodeStatus& status) override {
    stop_.look();
    decide(status);
    if (pool_)
      pool_->look(status, nodes_, route_.primary, haproxy_ran_);
    tell_haproxy();
    if (route_.mode != Mode::kUse)
      ask_for_leader();
    const auto own = std::ranges::find_if(nodes_, &RouteNode::self);
    if (own != nodes_.end() && route_.mode == Mode::kUse &&
        lags_behind(own->vitals, context_.settings.replica_max_lag)) {
      server_.end_idle_readers([cancels = around_.cancels](std::size_t count) {
        cancels->push_back("ends idle sessions of the read port (" + std::to_string(count) +
                           "), because it lags behind the primary");
      });
    }
    server_.look(hurries());
  }

  void describe(supervisor::NodeStatus& status) const override {
    if (pool_)
      pool_->describe(nodes_, status);
    if (route_.mode != Mode::kHold)
      return;
    status.doing.push_back({"holding new transactions",
                            "the planned stop of " + route_.primary,
                            {},
                            supervisor::Activity::Kind::kHold,
                            route_.primary});
  }

  bool delays_stop(const std::function<void()>& done) override {
    if (server_.state() != ServerState::kPrimary ||
        std::ranges::count_if(nodes_, &RouteNode::current) < 2)
      return false;
    stop_.before_daemon_stops(done);
    return true;
  }

 private:
  using Mode = ClientRoute::Mode;

  TimePoint now() const { return context_.now().boot; }
  bool hurries() const { return route_.mode != Mode::kUse && now() - changed_at_ < kHurryFor; }

  RouteReport own_report() const {
    return {around_.self.name, server_.state(), server_.max_connections(),
            stop_.hold(),      drained_,        pool_ ? pool_->process.pinned_at_limit() : 0};
  }

  void server_changed() {
    if (server_.state() == ServerState::kDown || server_.state() == ServerState::kStandby)
      stop_.end_hold();
    if (pool_)
      pool_->server.look(server_.version());
    heard(own_report());
  }

  void heard(const RouteReport& report) {
    decide(around_.status());
    if (report.state == ServerState::kPrimary && leader_ != report.name)
      ask_for_leader();
  }

  // Patroni watches the leader key, whereas the agent reads it every few seconds.
  void ask_for_leader() {
    if (asking_)
      context_.http.cancel(*asking_);  // its answer may be older than the news
    asking_ = PatroniClient(context_).ask_overview(
        seconds(1), [this](const std::optional<PatroniOverview>& overview) {
          asking_.reset();
          if (!overview)
            return;
          const supervisor::NodeStatus status = around_.status();
          leader_ = overview->leader;
          agents_leader_ = status.leader_key;
          patroni_answered_ = now();
          decide(status);
        });
  }

  void gather(const supervisor::NodeStatus& status) {
    nodes_.clear();
    addresses_ = status.addresses;
    for (const Posting& posting : around_.board.read(kRouteTopic, BulletinBoard::kKeep)) {
      RouteNode node{route_report_from_json(posting.text), posting.node == status.self, false};
      if (node.report.name.empty() || (!node.self && node.report.name == around_.self.name))
        continue;
      for (const supervisor::MemberRow& member : status.members) {
        if (member.node != posting.node)
          continue;
        node.current = node.self || (member.gossip == gossip::State::kAlive &&
                                     now() - posting.heard <= kReportLasts);
        node.vitals = member.vitals;
      }
      for (const supervisor::MatrixLink& link : status.links) {
        if (link.from == status.self && link.to == posting.node)
          node.rtt_ms = link.rtt_ms;
      }
      nodes_.push_back(std::move(node));
    }
  }

  void decide(const supervisor::NodeStatus& status) {
    around_.board.post(kRouteTopic, to_json(own_report()));
    gather(status);
    if (std::exchange(agents_leader_, status.leader_key) != status.leader_key ||
        now() - patroni_answered_ > kAgentReadsKey)
      leader_ = status.leader_key;
    const ClientRoute route = chooser_.choose(now(), leader_, nodes_);
    if (std::exchange(route_, route) != route) {
      changed_at_ = now();
      tell_haproxy();
      server_.look(hurries());
    }
    if (pool_)
      pool_->process.follow(route);
    if (pool_)
      pool_->router.follow(route);
    stop_.take(nodes_);
  }

  // One command at a time, so that an older route cannot overtake a newer one. HaproxyProcess
  // reports an HAProxy that does not run.
  void tell_haproxy() {
    if (std::exchange(telling_, true))
      return;
    const std::string command = route_command(route_, around_.self.name, addresses_);
    haproxy_(command, [this, told = route_](const Expected<std::string, std::string>& sessions) {
      haproxy_ran_ = haproxy_ran_ || sessions.has_value();
      const bool holds = told.mode == Mode::kHold && drained_ != told.hold;
      const std::uint64_t open =
          sessions ? number_from_decimal(sessions->substr(0, sessions->find('\n')))
                         .value_or(kUnknownCount)
                   : 0;
      context_.later({}, [this, told, holds, open] {
        telling_ = false;
        const bool empty = holds && pool_ ? pool_->process.drain(told.hold, open) : open == 0;
        if (holds && empty) {
          drained_ = told.hold;
          decide(around_.status());
        }
        if (route_ != told || (holds && !empty))
          tell_haproxy();
      });
    });
  }

  const Surroundings& around_;
  const Context& context_;
  HaproxyProcess::Ask haproxy_;
  OwnServer& server_;
  std::optional<Pool> pool_;
  PlannedStop stop_{around_, [this] { server_changed(); }};

  std::optional<std::string> leader_;
  std::optional<std::string> agents_leader_;
  std::optional<http::Ticket> asking_;
  TimePoint patroni_answered_{};

  RouteChooser chooser_;
  std::vector<RouteNode> nodes_;
  std::map<std::string, std::string> addresses_;
  ClientRoute route_;
  TimePoint changed_at_{};
  bool telling_ = false;
  bool haproxy_ran_ = false;  // PgBouncer would complain until then
  std::uint64_t drained_ = 0;
};

}  // namespace

std::unique_ptr<Service> make_routing(const Surroundings& around) {
  return std::make_unique<Routing>(around);
}

}  // namespace fluxpg::daemon
