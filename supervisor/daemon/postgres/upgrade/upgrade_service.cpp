// Runs the steps of a major upgrade for the agent, carries its reports, and answers `upgrade retry`
// and `upgrade cancel`.
#include <fluxpg/contract.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "supervisor/daemon/os/background_task.hpp"
#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/os/tool_report.hpp"
#include "supervisor/daemon/postgres/upgrade/formats.hpp"
#include "supervisor/daemon/postgres/upgrade/majors.hpp"
#include "supervisor/daemon/status/status_answers.hpp"
#include "supervisor/daemon/status/timeline.hpp"

namespace fluxpg::daemon {

namespace {

using supervisor::UpgradeStage;
using supervisor::UpgradeStep;

constexpr const char* kUpgradeTopic = "upgrade";
constexpr Duration kUpgradeHeardWithin = seconds(5);
constexpr std::size_t kMostUpgradeText = 600;  // a bulletin has three such texts
constexpr double kLongestEstimateSeconds = 86'400;

// The agent limits the steps during which clients wait, by the size of the data.
Duration deadline_of(UpgradeStep step) {
  return std::chrono::hours(step == UpgradeStep::kBuild || step == UpgradeStep::kFetch ? 240 : 2);
}

class UpgradeService final : public Service {
 public:
  explicit UpgradeService(const Surroundings& around) : around_(around), context_(around.context) {
    around.board.listen(kUpgradeTopic, [this](const Posting& posting) { heard(posting); });
  }

  void look(const supervisor::NodeStatus& status) override {
    for (const Posting& posting : around_.board.read(kUpgradeTopic, kUpgradeHeardWithin)) {
      if (posting.node != status.self)
        heard(posting);
    }
    look_at_disk();
  }

  void describe(supervisor::NodeStatus& status) const override {
    if (status.postgres_major == 0 && !has_data_)
      status.add({"creation-failed", status.self_name, missing_version_});
    // The standbys complain that they cannot reach the primary.
    const auto is_of_postgres = [](const supervisor::Problem& each) {
      return each.code == "program-fails" && each.subject == "PostgreSQL";
    };
    if (status.upgrade && status.upgrade->stage >= UpgradeStage::kStops)
      std::erase_if(status.problems, is_of_postgres);
    const std::string& variable = context_.settings.postgres_version;
    if (variable.empty() || wanted_major(context_.settings) != 0)
      return;
    const std::string text = "POSTGRES_VERSION=" + timeline::plain(variable, 40) +
                             " has no effect: it takes a major version, such as 18";
    status.add({"variable-unused", status.self_name, text, supervisor::Severity::kWarning,
                "POSTGRES_VERSION"});
  }

  void perform(const supervisor::Action& action) override {
    if (const auto* order = std::get_if<supervisor::RunUpgradeStep>(&action))
      run(*order);
    if (const auto* order = std::get_if<supervisor::SaveUpgradeAttempts>(&action))
      save(order->attempts);
    if (const auto* news = std::get_if<supervisor::AnnounceUpgrade>(&action))
      around_.board.post(kUpgradeTopic, to_bulletin(news->report));
    if (!std::holds_alternative<supervisor::EndPooledSessions>(action))
      return;
    // supervisord starts both again. One that does not run has no sessions.
    around_.control.signal("pgbouncer", "QUIT", [](const auto&) {});
    around_.control.signal("router", "KILL", [](const auto&) {});
  }

  std::optional<StatusReply> answer(const StatusRequest& request) override {
    if (request.verb != "upgrade")
      return std::nullopt;
    StatusReply reply = order(request.args.size() == 1 ? request.args.front() : "");
    if (request.json)
      reply.body = nlohmann::json{{"accepted", reply.exit == 0}, {"detail", reply.body}}.dump(1);
    return reply;
  }

 private:
  StatusReply order(const std::string& word) const {
    using What = supervisor::UpgradeOrdered::What;
    if (word != "retry" && word != "cancel")
      return StatusReply{kExitUsage, "upgrade takes `check`, `retry`, `cancel` or `extract`."};
    const auto upgrade = around_.status().upgrade;
    if (!upgrade)
      return StatusReply{kExitDegraded, "POSTGRES_VERSION on this node asks for no upgrade."};
    if (word == "retry") {
      if (upgrade->stage >= UpgradeStage::kNotes)
        return StatusReply{kExitDegraded, "An attempt is under way: see `fluxpgctl status`."};
      context_.feed(supervisor::UpgradeOrdered{What::kRetry});
      return StatusReply{
          0, "The upgrade is tried again once all nodes are ready: see `fluxpgctl status`."};
    }
    if (upgrade->stage == UpgradeStage::kOpens)
      return StatusReply{kExitDegraded, "The upgrade is decided, so it cannot be cancelled."};
    context_.feed(supervisor::UpgradeOrdered{What::kCancel});
    return StatusReply{0,
                       "The upgrade is cancelled, unless the primary decides it before it hears of "
                       "that: see `fluxpgctl status`."};
  }

  void heard(const Posting& posting) const {
    if (auto report = upgrade_report_from(posting.text))
      context_.feed(supervisor::UpgradeHeard{posting.node, posting.heard, *report});
  }

  void look_at_disk() {
    supervisor::UpgradeDiskSeen disk = read_upgrade_disk(context_.settings);
    has_data_ = !disk.system_id.empty();
    if (running_ > 0)
      disk.progress =
          timeline::plain(read_tool_report(FLUXPG_UPGRADE_REPORT).progress, kMostUpgradeText);
    context_.feed(std::move(disk));
  }

  // The agent asks again if this has no effect.
  void save(const supervisor::UpgradeAttempts& attempts) {
    const Settings& s = context_.settings;
    saving_.run([data = s.postgres_data_dir, owner = s.patroni_user,
                 attempts] { return save_upgrade_attempts(data, owner, attempts); },
                [this](const Done& saved) {
                  save_trouble_.set(
                      saved ? "" : "The attempt of the upgrade cannot be noted: " + saved.error());
                  look_at_disk();
                });
  }

  std::string log_file() const {
    return std::filesystem::path(context_.settings.log_file).replace_filename("upgrade.log");
  }

  void run(const supervisor::RunUpgradeStep& order) {
    const Settings& s = context_.settings;
    std::vector<std::string> command{"upgrade-database", "step", to_text(order.step),
                                     s.postgres_data_dir};
    if (order.step <= UpgradeStep::kFetch)
      command.push_back(std::to_string(wanted_major(s)));
    if (order.step == UpgradeStep::kFetch)
      command.insert(command.end(), {order.source.address, std::to_string(order.source.port)});
    if (order.step == UpgradeStep::kRetire)
      command.push_back(order.system_id);
    ::unlink(FLUXPG_UPGRADE_REPORT);
    ++running_;
    run_child(context_, {std::move(command), log_file(), deadline_of(order.step)},
              [this, step = order.step, began = context_.now().boot](const Done& done) {
                ended(step, began, done);
              });
  }

  void ended(UpgradeStep step, TimePoint began, const Done& done) {
    --running_;
    ToolReport report = read_tool_report(FLUXPG_UPGRADE_REPORT);
    const std::string error = done ? "" : timeline::plain(reason(report, done), kMostUpgradeText);
    const std::string took = std::to_string(to_ms(context_.now().boot - began)) + " ms";
    context_.log.write(done ? Level::kInfo : Level::kWarning,
                       std::string("The upgrade's step `") + to_text(step) +
                           (done ? "` took " + took + "." : "` has failed: " + error));
    const auto pause =
        static_cast<int>(std::clamp(report.figures["pause_seconds"], 0.0, kLongestEstimateSeconds));
    context_.feed(supervisor::UpgradeStepEnded{step, error, seconds(pause),
                                               read_upgrade_disk(context_.settings)});
  }

  std::string reason(const ToolReport& report, const Done& failed) const {
    if (report.conditions.empty() || report.conditions.front().text.empty())
      return failed.error() + " Its output is in " + log_file();
    const std::size_t more = report.conditions.size() - 1;
    return report.conditions.front().text +
           (more == 0 ? "" : " (and " + std::to_string(more) + " more)");
  }

  const Surroundings& around_;
  const Context& context_;
  const std::string missing_version_ = missing_wanted_version(context_.settings);
  BackgroundTask saving_{context_.timers};
  Trouble save_trouble_{context_.log, "The attempt of the upgrade is noted."};
  int running_ = 0;  // steps
  bool has_data_ = true;
};

}  // namespace

std::unique_ptr<Service> make_upgrade(const Surroundings& around) {
  return std::make_unique<UpgradeService>(around);
}

}  // namespace fluxpg::daemon
