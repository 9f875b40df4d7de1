// Tells HAProxy the primary and the reader, runs the pool, and holds new transactions while the primary stops on purpose.
#include <algorithm>
#include <filesystem>
#include <utility>

#include "base/ids.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/own_server.hpp"
#include "supervisor/daemon/postgres/patroni_client.hpp"
#include "supervisor/daemon/proxy/client_watch.hpp"
#include "supervisor/daemon/proxy/haproxy_process.hpp"
#include "supervisor/daemon/proxy/hold_socket.hpp"
#include "supervisor/daemon/proxy/older_pools.hpp"
#include "supervisor/daemon/proxy/pool_process.hpp"
#include "supervisor/daemon/proxy/pool_server.hpp"

namespace fluxpg::runtime {

namespace {

constexpr Duration kReportLasts = seconds(5);
constexpr Duration kAgentReadsKey = seconds(7);    // by then the agent knows what Patroni knew
constexpr Duration kAllHaveReported = seconds(5);  // after the start of the daemon
constexpr Duration kHurryFor = seconds(45);        // longer than an expiry of the leader key
constexpr std::uint64_t kUnknownCount = UINT64_MAX;
constexpr Duration kDrain = seconds(5);
// Flux kills a container 10 s after it asked it to stop, and Patroni needs half of that.
constexpr Duration kCheckpointAtStop = milliseconds(1500);
constexpr Duration kDrainAtStop = seconds(2);
// The way in which the pools of 0.2.0 log in must be open on all servers before other pools use it, and until none does.
constexpr Duration kOlderWayOpens = seconds(3);  // after the first report of such a node; the others count from the last
constexpr Duration kOlderWayUsed = seconds(10);
constexpr Duration kOlderWayOpen = seconds(30);
constexpr int kSupervisordStops = 6;  // its fault code

class Routing final : public Service {
 public:
  explicit Routing(const Surroundings& around)
      : around_(around),
        context_(around.context),
        haproxy_(haproxy_socket(context_)),
        server_(around.server),
        checkpoint_(context_, own_postgres(context_.settings)),
        chooser_(context_.settings.replica_max_lag) {
    server_.when_changed([this] { server_changed(); });
    around.board.listen(kRouteTopic, [this](const Posting& posting) { heard(route_report_from_json(posting.text)); });
    if (std::error_code error; !std::filesystem::exists(kPoolDirectory, error)) return;  // outside the image
    pool_.emplace(around);
    clients_.emplace(context_, *pool_);
    pool_server_.emplace(context_, [this] { server_changed(); });
    uses_older_way_ = pool_server_->admits_older_pools();
    if (uses_older_way_) older_node_at_ = now();
    patroni_waits_.emplace(context_, std::string(kPoolDirectory) + "/hold", [this] { hold(kDrain); });
  }

  void look(const supervisor::NodeStatus& status) override {
    if (now() - held_at_ > RouteChooser::kLongestHold) hold_ = 0;
    decide(status);
    look_at_pool(status);
    tell_haproxy();
    if (route_.mode != Mode::kUse) ask_for_leader();
    const auto own = std::ranges::find_if(nodes_, &RouteNode::self);
    if (own != nodes_.end() && route_.mode == Mode::kUse && lags_behind(own->vitals, context_.settings.replica_max_lag))
      server_.end_idle_readers();
    server_.look(hurries());
  }

  void describe(supervisor::NodeStatus& status) const override {
    if (pool_) status.add({"pool-fails", status.self_name, pool_->trouble()});
    if (pool_server_) status.add({"pool-fails", "", pool_server_->trouble()});
    for (const RouteNode& node : nodes_) {
      if (!node.current || node.report.pinned == 0) continue;
      status.warn("pool-pinned", node.report.name,
                  "the pool of " + node.report.name +
                      " refuses further advisory locks, temporary tables, held cursors and LISTEN, because " +
                      std::to_string(node.report.pinned) + " of its clients already need a session of their own");
    }
    if (route_.mode == Mode::kHold) status.doing.push_back({"holding new transactions", "the planned stop of " + route_.primary});
  }

  // Patroni hands over when it stops, right after this daemon. Nothing here waits for a successor, so all nodes can stop at once.
  bool delays_stop(const std::function<void()>& done) override {
    if (server_.state() != ServerState::kPrimary || std::ranges::count_if(nodes_, &RouteNode::current) < 2) return false;
    around_.control.programs([this, done](const Expected<Programs, RpcError>& programs) {
      if (programs || programs.error().fault != kSupervisordStops) return done();  // only the daemon stops
      checkpoint_.run({"CHECKPOINT", {}, kCheckpointAtStop}, [this, done](const SqlResult&) {
        stop_ = done;
        hold(kDrainAtStop);
      });
    });
    return true;
  }

 private:
  using Mode = ClientRoute::Mode;

  TimePoint now() const { return context_.now().boot; }
  bool hurries() const { return route_.mode != Mode::kUse && now() - changed_at_ < kHurryFor; }
  bool heard_older_node(Duration within) const { return older_node_at_ && now() - *older_node_at_ < within; }

  RouteReport own_report() const {
    return {around_.self.name,
            server_.state(),
            server_.max_connections(),
            hold_,
            drained_,
            kPoolVersion,
            server_.changes(),
            pool_server_ ? pool_server_->settings() : "",
            pool_ ? pool_->pinned_at_limit() : 0};
  }

  RouteReport primary_report() const {
    const auto leads = [this](const RouteNode& node) { return node.current && node.report.name == route_.primary; };
    const auto primary = std::ranges::find_if(nodes_, leads);
    return primary == nodes_.end() ? RouteReport{} : primary->report;
  }

  void server_changed() {
    if (server_.state() == ServerState::kDown || server_.state() == ServerState::kStandby) hold_ = 0;
    if (pool_server_) pool_server_->look(server_.version());
    heard(own_report());
  }

  void heard(const RouteReport& report) {
    decide(around_.status());
    if (report.state == ServerState::kPrimary && leader_ != report.name) ask_for_leader();
  }

  // Patroni watches the leader key, whereas the agent reads it every few seconds.
  void ask_for_leader() {
    if (asking_) context_.http.cancel(*asking_);  // its answer may be older than the news
    asking_ = PatroniClient(context_).ask_overview(seconds(1), [this](const std::optional<PatroniOverview>& overview) {
      asking_.reset();
      if (!overview) return;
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
      if (node.report.name.empty() || (!node.self && node.report.name == around_.self.name)) continue;
      for (const supervisor::MemberRow& member : status.members) {
        if (member.node != posting.node) continue;
        node.current = node.self || (member.gossip == gossip::State::kAlive && now() - posting.heard <= kReportLasts);
        node.vitals = member.vitals;
      }
      for (const supervisor::MatrixLink& link : status.links) {
        if (link.from == status.self && link.to == posting.node) node.rtt_ms = link.rtt_ms;
      }
      nodes_.push_back(std::move(node));
    }
  }

  void decide(const supervisor::NodeStatus& status) {
    around_.board.post(kRouteTopic, to_json(own_report()));
    gather(status);
    if (std::exchange(agents_leader_, status.leader_key) != status.leader_key || now() - patroni_answered_ > kAgentReadsKey)
      leader_ = status.leader_key;
    const ClientRoute route = chooser_.choose(now(), leader_, nodes_);
    if (std::exchange(route_, route) != route) {
      changed_at_ = now();
      tell_haproxy();
      server_.look(hurries());
    }
    if (pool_) pool_->follow(route, primary_report());
    if (draining_ && (hold_ == 0 || all_drained(nodes_, hold_))) let_primary_stop("the pools have no transaction left");
  }

  void look_at_pool(const supervisor::NodeStatus& status) {
    const auto primary = std::ranges::find_if(nodes_, [this](const RouteNode& node) { return node.report.name == route_.primary; });
    const std::uint64_t sessions = primary == nodes_.end() ? server_.max_connections() : primary->report.max_connections;
    const std::size_t nodes = std::max(status.nodes.size(), status.voters);
    if (sessions != 0) budget_ = pool_budget(sessions, nodes);
    if (!pool_) return;
    follow_older_nodes();
    pool_server_->look(server_.version());
    // A client that keeps its session would be ended by an older primary, so the pool starts once the versions are known.
    knows_versions_ = knows_versions_ || now() - started_at_ > kAllHaveReported || (status.voters != 0 && nodes_.size() >= nodes);
    if (haproxy_ran_ && knows_versions_)
      pool_->look({budget_, may_keep_sessions(pool_->keeps_sessions(), nodes_, primary_report()), uses_older_way_});
    clients_->look(status);
  }

  void follow_older_nodes() {
    if (!heard_older_node(kOlderWayOpen)) no_older_node_at_ = now();
    if (std::ranges::any_of(nodes_, [](const RouteNode& node) { return node.report.pool == 0; })) older_node_at_ = now();
    pool_server_->admit_older_pools(heard_older_node(kOlderWayOpen));
    const RouteReport primary = primary_report();
    const bool is_open = uses_older_way_ || now() - no_older_node_at_ > kOlderWayOpens || (!primary.name.empty() && primary.pool == 0);
    uses_older_way_ = is_open && heard_older_node(kOlderWayUsed);
  }

  // One command at a time, so that an older route cannot overtake a newer one. HaproxyProcess reports an HAProxy that does not run.
  void tell_haproxy() {
    if (std::exchange(telling_, true)) return;
    const std::string command = route_command(route_, around_.self.name, addresses_);
    haproxy_(command, [this, told = route_](const Expected<std::string, std::string>& sessions) {
      haproxy_ran_ = haproxy_ran_ || sessions.has_value();
      const bool holds = told.mode == Mode::kHold && drained_ != told.hold;
      const std::uint64_t open = sessions ? number_from_decimal(sessions->substr(0, sessions->find('\n'))).value_or(kUnknownCount) : 0;
      context_.later({}, [this, told, holds, open] {
        telling_ = false;
        const bool empty = holds && pool_ ? pool_->drain(told.hold, open) : open == 0;
        if (holds && empty) {
          drained_ = told.hold;
          decide(around_.status());
        }
        if (route_ != told || (holds && !empty)) tell_haproxy();
      });
    });
  }

  void hold(Duration at_most) {
    held_at_ = now();
    hold_ = static_cast<std::uint64_t>(unix_ms(context_.now().wall));
    draining_ = true;
    context_.log.write(Level::kInfo, "The primary will stop, so all nodes hold new transactions.");
    context_.later(at_most, [this, id = hold_] {
      if (draining_ && hold_ == id) let_primary_stop("a long transaction is ended, or a node did not answer");
    });
    server_changed();
  }

  void let_primary_stop(const std::string& why) {
    draining_ = false;
    context_.log.write(Level::kInfo, "The primary stops after " + std::to_string(to_ms(now() - held_at_)) + " ms: " + why + ".");
    if (patroni_waits_) patroni_waits_->let_go();
    if (stop_) std::exchange(stop_, nullptr)();
  }

  const Surroundings& around_;
  const Context& context_;
  HaproxyProcess::Ask haproxy_;
  OwnServer& server_;
  SqlSession checkpoint_;
  std::optional<PoolProcess> pool_;
  std::optional<PoolServer> pool_server_;
  std::optional<ClientWatch> clients_;
  std::optional<TimePoint> older_node_at_;
  TimePoint no_older_node_at_{};
  bool uses_older_way_ = false;
  TimePoint started_at_ = now();
  bool knows_versions_ = false;
  std::uint64_t budget_ = 10;  // until max_connections is known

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

  // On the primary.
  std::optional<HoldSocket> patroni_waits_;
  std::function<void()> stop_;
  std::uint64_t hold_ = 0;
  TimePoint held_at_{};
  bool draining_ = false;
};

}  // namespace

std::unique_ptr<Service> make_routing(const Surroundings& around) { return std::make_unique<Routing>(around); }

}  // namespace fluxpg::runtime
