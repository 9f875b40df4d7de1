// Carries out what the DumpKeeper decides, with the program in database/tools/fluxpg/backup/dumps,
// and shows the dumps in `status`.
#include <fluxpg/contract.h>
#include <unistd.h>

#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "supervisor/core/postgres/health/dump_keeper.hpp"
#include "supervisor/daemon/config/spelling.hpp"
#include "supervisor/daemon/health/disk_usage.hpp"
#include "supervisor/daemon/health/dumps/dump_files.hpp"
#include "supervisor/daemon/health/dumps/losses.hpp"
#include "supervisor/daemon/health/reserve.hpp"
#include "supervisor/daemon/os/background_task.hpp"
#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/own_server.hpp"
#include "supervisor/daemon/status/event.hpp"

namespace fluxpg::supervisor::health {
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(DumpReport, dumps, flawed, is_standby, is_ready,
                                                makes, trouble, loss)
}  // namespace fluxpg::supervisor::health

namespace fluxpg::daemon::health {

using supervisor::health::BackupsSeen;
using supervisor::health::dump_time;
using supervisor::health::DumpFacts;
using supervisor::health::DumpGrade;
using supervisor::health::DumpKeeper;
using supervisor::health::DumpPlan;
using supervisor::health::DumpReport;
using supervisor::health::DumpShelf;
using supervisor::health::DumpTime;
using supervisor::health::kUnfinishedDump;
using supervisor::health::Space;

namespace {

constexpr const char* kDumpsTopic = "dumps";
constexpr const char* kDumpOutput = FLUXPG_DAEMON_RUN "/dump.log";
constexpr Duration kDumpsHeardWithin = seconds(15);
constexpr Duration kLookAtDumpsEvery = seconds(2);
constexpr Duration kDumpDeadline = std::chrono::hours(12);
constexpr std::size_t kMostDumpError = 500;

// nullopt: no variable decides. A wrong BACKUP_ENABLED must not stop a node, because earlier
// releases ignored it.
std::optional<bool> dumps_are_wanted(const Settings& settings) {
  return spelling::flag(
      lower_case(settings.dumps == "auto" ? settings.dumps_of_flux : settings.dumps));
}

// Only the repository's writer reports figures. `at_risk` is missing while the repository cannot be
// read, or does not lead up to this database.
BackupsSeen backups_seen(supervisor::Figures figures) {
  const bool are_sound = figures.contains("at_risk") && figures["problems"] == 0;
  return {static_cast<DumpTime>(figures["intact"]),
          seconds(static_cast<std::int64_t>(figures["interval"])), are_sound};
}

class DumpsService final : public Service {
 public:
  explicit DumpsService(const Surroundings& around)
      : around_(around), context_(around.context), task_(context_.timers) {
    facts_.is_wanted = dumps_are_wanted(context_.settings);
  }

  void look(const supervisor::NodeStatus& status) override {
    if (!status.self || context_.now().boot < look_at_)
      return;
    look_at_ = context_.now().boot + kLookAtDumpsEvery;
    self_ = status.self;
    facts_.is_upgraded = status.upgrade && status.upgrade->stage != supervisor::UpgradeStage::kNone;
    facts_.backups = backups_seen(status.backup_figures);
    const auto work = [disk = postgres_reserve(context_.settings),
                       expired = std::exchange(plan_.expired, {})] {
      delete_dumps(disk.volume, expired);
      const DumpShelf shelf = read_dump_shelf(disk.volume);
      return Seen{disk.measure(), shelf, wal_bytes(disk.volume),
                  recent_loss(disk.volume, !shelf.whole.empty())};
    };
    // The keeper learns of a task's end together with files that were listed after it.
    task_.run(work, [this, error = task_error_](const Seen& seen) { decide(seen, error); });
  }

  void describe(supervisor::NodeStatus& status) const override {
    if (!facts_.is_wanted && !context_.settings.dumps_of_flux.empty()) {
      status.add({"variable-unused", status.self_name,
                  "BACKUP_ENABLED has no effect: it takes true or false",
                  supervisor::Severity::kWarning, "BACKUP_ENABLED"});
    }
    supervisor::DumpsView view{plan_.newest, dump_time(context_.now().wall) - plan_.newest, 0};
    for (const supervisor::MemberRow& row : status.members) {
      if (row.node != self_ && !facts_.others.contains(row.node))
        continue;
      const DumpReport& report = row.node == self_ ? plan_.report : facts_.others.at(row.node);
      const bool is_good_here =
          row.node == self_ && facts_.shelf.grade(plan_.newest) == DumpGrade::kGood;
      if (is_good_here || report.dumps.contains(plan_.newest))
        ++view.copies;
      if (!report.loss.empty())
        status.warn("way-back-lost", row.name, row.name + " " + report.loss);
      if (report.makes)
        status.doing.push_back({row.name + " makes the nightly dump", ""});
      if (!report.trouble.empty())
        status.warn("dumps-fail", row.name, row.name + " " + report.trouble);
    }
    if (plan_.is_on)
      status.dumps = view;
  }

 private:
  struct Seen {
    Space space;
    DumpShelf shelf;
    std::uint64_t wal = 0;
    std::string loss;
  };

  DumpFacts::Server server() const {
    if (around_.server.state() == ServerState::kPrimary)
      return DumpFacts::Server::kPrimary;
    if (around_.server.state() != ServerState::kStandby)
      return DumpFacts::Server::kDown;
    return around_.server.sample().streams ? DumpFacts::Server::kStandby
                                           : DumpFacts::Server::kLoneStandby;
  }

  void decide(const Seen& seen, const std::optional<std::string>& task_error) {
    if (!keeper_)
      keeper_.emplace(self_, context_.settings.dumps_every);
    if (task_error) {
      keeper_->ended(context_.now(), *task_error);
      task_error_.reset();
    }
    facts_.server = server();
    facts_.space = seen.space;
    facts_.wal = seen.wal;
    facts_.shelf = seen.shelf;
    facts_.others.clear();
    for (const Posting& posting : around_.board.read(kDumpsTopic, kDumpsHeardWithin)) {
      if (posting.node != self_)
        facts_.others[posting.node] =
            value_from_json<nlohmann::json, DumpReport>(posting.text).value_or(DumpReport{});
    }
    plan_ = keeper_->look(context_.now(), facts_);
    plan_.report.loss = seen.loss;
    around_.board.post(kDumpsTopic, plan_.is_on || !seen.loss.empty()
                                        ? json_without_defaults<nlohmann::json>(plan_.report)
                                        : "");
    permit_and_run(plan_.task);
  }

  void permit_and_run(std::optional<DumpTime> task) {
    const std::string text = permit();
    if (text == permit_ && !task)
      return;
    const auto done = [this, text, task](const Done& written) {
      permit_ = written ? text : "";
      if (task && written)
        run(*task);
      if (task && !written)
        task_error_ = written.error();
    };
    const bool has_begun =
        task_.run([text] { return write_atomically(FLUXPG_DUMPS_PERMIT, text, 0644); }, done);
    if (task && !has_begun)
      task_error_ = "the machine allows no further thread";
  }

  std::string permit() const {
    const Settings& s = context_.settings;
    const nlohmann::json settings{{"app", s.app},
                                  {"port", std::to_string(s.ports.postgres)},
                                  {"database", s.database.empty() ? s.user : s.database},
                                  {"on_flux", s.nodes.empty()}};
    return ascii_json(nlohmann::json{{"is_on", plan_.is_on},
                                     {"room", plan_.room},
                                     {"spare", plan_.is_on ? plan_.spare : 0},
                                     {"expendable", plan_.expendable},
                                     {"replaceable", plan_.replaceable},
                                     {"settings", settings}});
  }

  void run(DumpTime task) {
    std::vector<std::string> command{"backup", "make-dump"};
    if (task != kUnfinishedDump)
      command = {"backup", plan_.verifies ? "verify-dump" : "copy-dump", std::to_string(task)};
    ::unlink(kDumpOutput);
    run_child(context_, {std::move(command), kDumpOutput, kDumpDeadline}, [this](const Done& done) {
      const std::vector<std::string> lines = words_of(read_file(kDumpOutput).value_or(""), "\n");
      std::string said = lines.empty() ? "" : timeline::plain(lines.back(), kMostDumpError);
      if (!done && said.empty())
        said = done.error();
      context_.log.write(done ? Level::kInfo : Level::kWarning,
                         done ? said : "The work on a dump has failed: " + said);
      task_error_ = done ? "" : said;
    });
  }

  const Surroundings& around_;
  const Context& context_;
  BackgroundTask task_;
  NodeId self_;
  std::optional<DumpKeeper> keeper_;
  DumpFacts facts_;
  DumpPlan plan_;
  std::string permit_;                     // as it was last written
  std::optional<std::string> task_error_;  // of a task that has ended; empty: none
  TimePoint look_at_{};
};

}  // namespace

std::unique_ptr<Service> make_dumps(const Surroundings& around) {
  return std::make_unique<DumpsService>(around);
}

}  // namespace fluxpg::daemon::health
