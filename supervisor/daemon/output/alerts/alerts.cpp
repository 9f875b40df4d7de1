// Sends the cluster's alerts to ALERT_WEBHOOK, and answers `fluxpgctl alert test`.
#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "supervisor/daemon/output/alerts/alerter.hpp"
#include "supervisor/daemon/output/events/kept_file.hpp"
#include "supervisor/daemon/output/output.hpp"
#include "supervisor/daemon/output/status/event.hpp"
#include "supervisor/daemon/output/status/status_answers.hpp"

namespace fluxpg::daemon {
namespace alerts {
namespace {

constexpr Duration kNoticeLasts = seconds(8);
constexpr Duration kWarnOfFailure = std::chrono::hours(24);

bool is_copy(const supervisor::NodeStatus& status) {
  return std::ranges::count(status.warnings, supervisor::Code("restored-copy"),
                            &supervisor::Problem::code) != 0;
}

class AlertsOutput final : public Output {
 public:
  explicit AlertsOutput(const OutputContext& around)
      : around_(around),
        context_(around.context),
        webhook_(webhook_from(context_.settings.alert_webhook, context_.settings.alert_format)),
        alerter_(now(), context_.settings.alert_after),
        file_(context_, context_.settings.data_dir + "/alerts.json",
              {[this](const std::string& stored) { return load(stored); },
               [this] { return stored(); }}) {
    if (is_misconfigured())
      context_.log.write(Level::kWarning, "This node sends no alerts: " + webhook_.error() + ".");
  }

  void review(const supervisor::NodeStatus& status) override {
    if (!webhook_ || is_copy(status))
      return;
    if (status.leave && status.leave->state == supervisor::LeaveView::State::kLeft) {
      posted_ = {};
      return context_.feed(supervisor::PartMeasured{std::optional<supervisor::AlertsReport>()});
    }
    for (const auto& [node, report] :
         around_.view.parts<supervisor::FailoverReport>(kNoticeLasts)) {
      // After a partition, a failover can arrive before the notice that says that it was told.
      if (around_.view.part_of<supervisor::AlertsReport>(node, kNoticeLasts) == nullptr)
        continue;
      if (const auto failover = timeline::event_from(report->text))
        alerter_.failed_over(*failover);
    }
    if (const auto message = alerter_.look(now(), status, others(status))) {
      send(*message, [this](const Delivery& delivery) {
        if (!alerter_.sent(now(), delivery))
          context_.log.write(Level::kError, "This node gives that alert up.");
        publish();
      });
    }
    publish();
  }

  void describe(supervisor::NodeStatus& status) const override {
    if (is_misconfigured())
      status.warn("no-alerts", status.self_name, "this node sends no alerts: " + webhook_.error());
    if (!error_.empty() && now() - tried_at_ < kWarnOfFailure)
      status.warn("no-alerts", status.self_name,
                  "this node could not send its last alert: " + error_ +
                      ". `fluxpgctl alert test` tries the webhook");
  }

  std::optional<StatusReply> answer(const StatusRequest& request) override {
    if (request.verb != "alert")
      return std::nullopt;
    const std::string what = request.args.size() == 1 ? request.args.front() : "";
    if (what != "test" && what != "--progress")
      return StatusReply{kExitUsage, "alert needs `test`."};
    if (what == "test" && test_.exit != kUnderWay)
      begin_test();
    if (!request.json)
      return test_;
    const char* state = test_.exit == 0 ? "done" : test_.exit == kUnderWay ? "under way" : "failed";
    return StatusReply{test_.exit,
                       nlohmann::json{{"state", state}, {"detail", test_.body}}.dump(1)};
  }

 private:
  TimePoint now() const { return context_.now().boot; }
  bool is_misconfigured() const { return !webhook_ && !context_.settings.alert_webhook.empty(); }

  std::vector<Notice> others(const supervisor::NodeStatus& status) const {
    std::vector<Notice> notices;
    for (const auto& [node, report] : around_.view.parts<supervisor::AlertsReport>(kNoticeLasts)) {
      auto notice = node == status.self ? std::nullopt : notice_from(report->text);
      if (notice)
        notices.push_back(std::move(*notice));
    }
    return notices;
  }

  void publish() {
    const Notice& notice = alerter_.notice();
    if (notice.told != posted_.told)
      file_.changed();
    if (notice != posted_) {
      posted_ = notice;
      context_.feed(
          supervisor::PartMeasured{std::optional(supervisor::AlertsReport{{notice_text(notice)}})});
    }
    file_.tick();
  }

  // Damage costs one message at most, and only if no other node remembers.
  bool load(const std::string& text) {
    alerter_.learn(now(), notice_from(text).value_or(Notice{}));
    return true;
  }

  std::string stored() const {
    Notice kept;
    kept.told = alerter_.notice().told;
    return notice_text(kept) + "\n";
  }

  void send(const Message& message, const std::function<void(const Delivery&)>& done) {
    const auto ended = [this, done, title = message.title](const http::Result& result) {
      const Delivery delivery = delivery_of(result);
      error_ = delivery.error;
      tried_at_ = now();
      context_.log.write(
          error_.empty() ? Level::kInfo : Level::kWarning,
          "The alert \"" + title +
              (error_.empty() ? "\" was sent." : "\" was not sent: " + error_ + "."));
      done(delivery);
    };
    context_.http.start(request_for(*webhook_, message, unix_ms(context_.now().wall)), ended);
  }

  void begin_test() {
    const auto ended = [this](const Delivery& delivery) {
      test_ =
          delivery.error.empty()
              ? StatusReply{0, "The webhook has taken a test alert from " + around_.self.name + "."}
              : StatusReply{kExitDegraded,
                            around_.self.name + " sent no alert: " + delivery.error + "."};
    };
    if (!webhook_)
      return ended({webhook_.error()});
    test_ = {kUnderWay, ""};
    send(test_message(around_.status(), unix_ms(context_.now().wall)), ended);
  }

  const OutputContext& around_;
  const Context& context_;
  Expected<Webhook, std::string> webhook_;
  Alerter alerter_;
  events::KeptFile file_;
  Notice posted_;
  std::string error_;  // of the last attempt
  TimePoint tried_at_{};
  StatusReply test_{kExitDegraded,
                    "This node knows of no test alert. Its daemon may have restarted."};
};

}  // namespace
}  // namespace alerts

std::unique_ptr<Output> make_alerts(const OutputContext& around) {
  return std::make_unique<alerts::AlertsOutput>(around);
}

}  // namespace fluxpg::daemon
