// Measures sessions, pool and backups, and serves all metrics to `fluxpgctl metrics` and on
// METRICS_PORT.
#include <poll.h>

#include <algorithm>

#include "base/http/server.hpp"
#include "supervisor/daemon/clients/haproxy_socket.hpp"
#include "supervisor/daemon/clients/sql_session.hpp"
#include "supervisor/daemon/clients/trust.hpp"
#include "supervisor/daemon/output/metrics/gauges.hpp"
#include "supervisor/daemon/output/output.hpp"

namespace fluxpg::daemon::metrics {

namespace {

// A scrape gets the last readings, so that it neither waits for PostgreSQL nor loads it.
constexpr Duration kReadingPeriod = seconds(5);

class MetricsOutput : public Output {
 public:
  explicit MetricsOutput(const OutputContext& around) : around_(around) {}
  ~MetricsOutput() override {
    if (server_)
      context_.timers.forget(server_->descriptor());
  }

  void review(const supervisor::NodeStatus& status) override {
    if (context_.now().boot < read_at_)
      return;
    read_at_ = context_.now().boot + kReadingPeriod;
    take_readings(status);
    if (settings_.metrics_port == 0)
      return;
    renew_access();
    if (!server_)
      return open();
    server_->serve({});  // this also ends clients whose time is over
  }

  void describe(supervisor::NodeStatus& status) const override {
    status.warn("no-metrics", status.self_name, trouble_.sentence());
  }

  std::optional<StatusReply> answer(const StatusRequest& request) override {
    if (request.verb != "metrics")
      return std::nullopt;
    return StatusReply{0, text()};
  }

 private:
  std::string text() const {
    const supervisor::NodeStatus status = around_.status();
    Readings all = backup_readings(status);
    for (const Readings* part : {&of_postgres_, &of_pool_})
      all.insert(all.end(), part->begin(), part->end());
    return report::metrics(status, all);
  }

  void read_pool() {
    pool_.run({"SHOW POOLS"}, [this](const SqlResult& pools) {
      if (!pools)
        return of_pool_.clear();
      pool_.run({"SHOW SESSIONS"}, [this, rows = *pools](const SqlResult& sessions) {
        of_pool_ = pool_readings(rows, sessions.value_or(SqlRows{}));
      });
    });
  }

  // What cannot be measured is left out, because an old value would look like a present one.
  void take_readings(const supervisor::NodeStatus& status) {
    const auto own_answers = [&status](const auto& row) {
      return row.node == status.self && row.vitals && row.vitals->answers;
    };
    if (std::ranges::none_of(status.members, own_answers)) {
      of_postgres_.clear();
    } else if (!postgres_.busy()) {
      postgres_.run({postgres_query()}, [this](const SqlResult& rows) {
        of_postgres_ = rows ? postgres_readings(*rows) : Readings{};
      });
    }
    if (settings_.patroni_manage && !pool_.busy() &&
        !is_port_of_cluster(settings_, settings_.pool_port))
      read_pool();
  }

  void renew_access() {
    std::vector<std::string> nodes = std::move(trust_.nodes);
    trust_ = trust_of(settings_, around_.self.address, read_file("/proc/net/route").value_or(""));
    trust_.nodes = std::move(nodes);
    if (!trust_.exposed)
      return;
    haproxy_socket(context_)(kShowNodes, [this](const Expected<std::string, std::string>& table) {
      if (table)
        trust_.nodes = nodes_in(*table);
    });
  }

  void open() {
    const std::uint16_t port = settings_.metrics_port;
    const auto fail = [&](const std::string& reason) {
      trouble_.set("This node serves no metrics on port " + std::to_string(port) + ": " + reason +
                   ". Set METRICS_PORT to a free one, or to 0.");
    };
    if (port == settings_.pool_port || is_port_of_cluster(settings_, port))
      return fail("another setting has that port");
    auto server = http::Server::open(
        {settings_.listen_address.empty() ? "0.0.0.0" : settings_.listen_address, port},
        [this](const http::Visit& visit) {
          if (visit.path != "/metrics")
            return http::Page{404, "The metrics are at /metrics.\n"};
          return http::Page{200, text(), "text/plain; version=0.0.4; charset=utf-8"};
        },
        [this](const std::string& address) { return admits(address); });
    if (!server)
      return fail(server.error());
    trouble_.set("");
    server_ = std::move(*server);
    await();
  }

  bool admits(const std::string& address) {
    if (trust_.admits(address, /*trusts_nodes=*/false))
      return true;
    if (context_.now().boot < complain_at_)
      return false;
    complain_at_ = context_.now().boot + minutes(10);
    const char* reason = Trust{trust_.networks}.admits(address)
                             ? "untrusted clients can come from that address"
                             : "it is not in TRUSTED_NETWORKS";
    context_.log.write(Level::kWarning, address + " gets no metrics, because " + reason + ".");
    return false;
  }

  void await() {
    context_.timers.when_ready(server_->descriptor(), POLLIN, [this] {
      server_->serve({});
      await();
    });
  }

  const OutputContext& around_;
  const Context& context_ = around_.context;
  const Settings& settings_ = context_.settings;
  SqlSession postgres_{context_};
  SqlSession pool_{context_, pool_console(settings_)};
  Readings of_postgres_, of_pool_;
  TimePoint read_at_;
  Trust trust_;
  TimePoint complain_at_;
  Trouble trouble_{context_.log, "This node serves its metrics now."};
  std::unique_ptr<http::Server> server_;
};

}  // namespace

}  // namespace fluxpg::daemon::metrics

namespace fluxpg::daemon {

std::unique_ptr<Output> make_metrics(const OutputContext& around) {
  return std::make_unique<metrics::MetricsOutput>(around);
}

}  // namespace fluxpg::daemon
