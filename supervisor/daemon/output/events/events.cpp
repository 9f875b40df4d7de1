// Keeps this node's journal, and answers `fluxpgctl events`.
#include <fluxpg/contract.h>

#include <algorithm>
#include <format>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/search.hpp"
#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/os/log_tail.hpp"
#include "supervisor/daemon/os/plain_text.hpp"
#include "supervisor/daemon/output/events/chronicler.hpp"
#include "supervisor/daemon/output/events/journal.hpp"
#include "supervisor/daemon/output/events/kept_file.hpp"
#include "supervisor/daemon/output/events/primary_changes.hpp"
#include "supervisor/daemon/output/output.hpp"
#include "supervisor/daemon/output/status/status_answers.hpp"
#include "supervisor/daemon/output/status/timeline.hpp"

namespace fluxpg::daemon {
namespace events {
namespace {

constexpr Duration kClockJump = seconds(3);
constexpr Duration kPostFailover = minutes(1);
constexpr std::size_t kLongestCancel = 300;

class EventsOutput final : public Output {
 public:
  explicit EventsOutput(const OutputContext& around)
      : around_(around),
        path_(around.context.settings.data_dir + "/events.jsonl"),
        file_(around.context, path_,
              {[this](const std::string& stored) { return load(stored); },
               [this] { return journal_.stored(); }}),
        last_(around.context.now()) {
    changed();
    server_messages_.skip(FLUXPG_SERVER_MESSAGES);
  }

  void review(const supervisor::NodeStatus& status) override {
    const Now now = follow_clock();
    if (!status.held_by.empty())
      primaries_.holds(now.boot, status.held_by);
    for (const timeline::Event& event : chronicler_.look(now, status))
      add(event);
    for (const timeline::Event& event :
         primaries_.look(now, status, [this](const NodeId& node) { return timeline_of(node); })) {
      add(event);
      if (event.kind != "failover" || event.draft || event.hearsay)
        continue;
      tell_others(supervisor::FailoverReport{{timeline::event_line(event)}});
      withdraw_at_ = now.boot + kPostFailover;
    }
    if (now.boot >= withdraw_at_) {
      tell_others(std::nullopt);
      withdraw_at_ = kNever;
    }
    look_at_backups(status);
    look_at_cancels();
    for (const std::string& loss : std::exchange(around_.interventions.losses, {})) {
      const std::string text = around_.self.name + " " + loss;
      add({unix_ms(last_.wall), "backup", "warning", around_.self.name, text, text});
    }
    file_.tick();
  }

  // See Timeline::request().
  std::optional<StatusReply> answer(const StatusRequest& request) override {
    if (request.verb != "events")
      return std::nullopt;
    const auto age =
        request.args.empty() ? std::nullopt : number_from_decimal(request.args.front());
    if (!age)
      return StatusReply{kExitUsage, "events needs the greatest age in seconds."};
    const std::int64_t now_ms = unix_ms(follow_clock().wall);
    // The margin lets the reader match the accounts of a happening at the edge.
    const auto age_ms =
        static_cast<std::int64_t>(std::min<std::uint64_t>(*age, UINT32_MAX)) * 1000 +
        timeline::kSameWithinMs;
    return StatusReply{
        0, timeline::reply_head(around_.self.name, revision_, now_ms) +
               (contains(request.args, revision_) ? "" : journal_.lines_since(now_ms - age_ms))};
  }

 private:
  void tell_others(std::optional<supervisor::FailoverReport> report) const {
    around_.context.feed(supervisor::PartMeasured{std::move(report)});
  }

  void changed() {
    revision_ = "r" + digest(revision_ + around_.self.name +
                             std::to_string(last_.wall.time_since_epoch().count()));
    file_.changed();
  }

  void add(const timeline::Event& event) {
    if (journal_.add(event))
      changed();
  }

  void look_at_backups(const supervisor::NodeStatus& status) {
    if (status.backups == backups_)
      return;
    backups_ = status.backups;
    if (const auto event = backup_event(status.backup_figures, unix_ms(last_.wall),
                                        status.leader_key == status.self_name))
      add(*event);
  }

  // Patroni tells of its own among the server messages: see
  // database/patroni/fluxpg_patroni/server_messages.py.
  void look_at_cancels() {
    std::vector<std::string> cancels = std::exchange(around_.interventions.cancels, {});
    for (const std::string& line : server_messages_.read(FLUXPG_SERVER_MESSAGES)) {
      const auto fields = nlohmann::json::parse(line, nullptr, false);
      if (text_at(fields, "process") == "cancel")
        cancels.push_back(text_at(fields, "message"));
    }
    const std::string& self = around_.self.name;
    for (const std::string& cancel : cancels) {
      const std::string text = plain_text(std::format("{} {}", self, cancel), kLongestCancel);
      add({unix_ms(last_.wall), "cancel", "warning", self, text, text});
    }
  }

  bool load(const std::string& stored) {
    const Journal::Loaded loaded = journal_.load(stored);
    Log& log = around_.context.log;
    if (loaded.newer_format)
      log.write(
          Level::kWarning,
          path_ + " is of a newer release. Until you delete it, a restart forgets new events.");
    if (loaded.damaged_lines != 0)
      log.write(Level::kWarning, std::format("{} is damaged. This node skips {} of its lines.",
                                             path_, loaded.damaged_lines));
    changed();
    return !loaded.newer_format;
  }

  // The reader corrects all times by this clock's present error, so they must move with the clock.
  Now follow_clock() {
    const Now before = std::exchange(last_, around_.context.now());
    const Duration jump = (last_.wall - before.wall) - (last_.boot - before.boot);
    if (std::chrono::abs(jump) > kClockJump) {
      journal_.shift(to_ms(jump));
      changed();
    }
    return last_;
  }

  std::uint64_t timeline_of(const NodeId& node) const {
    const auto* report =
        around_.view.part_of<supervisor::health::Report>(node, supervisor::kReportIsKeptFor);
    return report == nullptr ? 0 : report->timeline;
  }

  const OutputContext& around_;
  std::string path_;
  Journal journal_;
  KeptFile file_;
  Chronicler chronicler_;
  PrimaryChanges primaries_;
  LogTail server_messages_;
  Now last_;
  std::string revision_;
  std::string backups_;
  TimePoint withdraw_at_ = kNever;
};

}  // namespace
}  // namespace events

std::unique_ptr<Output> make_events(const OutputContext& around) {
  return std::make_unique<events::EventsOutput>(around);
}

}  // namespace fluxpg::daemon
