// Tells the agent whether PostgreSQL keeps clients out for the first set-up, and what the set-up's
// files contain now.
#include <fluxpg/contract.h>

#include <algorithm>
#include <utility>

#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/database_setup.hpp"
#include "supervisor/daemon/postgres/own_server.hpp"

namespace fluxpg::daemon {

namespace {

constexpr const char* kHasSetupMarker =
    "SELECT EXISTS (SELECT FROM pg_catalog.pg_authid WHERE rolname OPERATOR(pg_catalog.=) "
    "'" FLUXPG_SETTING_UP_ROLE "' AND rolsuper)";

class SetupWatch : public Service {
 public:
  explicit SetupWatch(const Surroundings& around)
      : around_(around), session_(around.context), found_(setup_steps(around.context.settings)) {
    seen_.steps = found_;
  }

  void look(const supervisor::NodeStatus& status) override {
    ask_server();
    const auto is_of_setup = [](const supervisor::Problem& problem) {
      return problem.code == supervisor::Code("setup-stopped") ||
             problem.code == supervisor::Code("setting-up");
    };
    if (!seen_.is_closed && std::ranges::none_of(status.problems, is_of_setup))
      return;
    name_ignored_files();
    read_files();
    if (!session_.busy())
      around_.context.feed(seen_);  // otherwise the server's answer does it
  }

 private:
  // An open database is asked again only after a change of its definitions or of its role.
  void ask_server() {
    const OwnServer& server = around_.server;
    const std::string& data = around_.context.settings.postgres_data_dir;
    if (!server.answers() || is_there(data + "/" FLUXPG_UNFINISHED)) {
      open_at_.reset();
      // A server that is down cannot learn that the set-up has ended.
      if (server.state() == ServerState::kDown && std::exchange(seen_.is_closed, false))
        around_.context.feed(seen_);
      return;
    }
    if (session_.busy() || open_at_ == server.version())
      return;
    session_.run({kHasSetupMarker},
                 [this, data, version = server.version()](const SqlResult& rows) {
                   if (rows) {
                     seen_.is_closed = rows->at(0).at(0) == "t";
                     seen_.is_restored = is_there(data + "/" FLUXPG_RESTORED);
                     open_at_ = seen_.is_closed ? std::nullopt : std::optional(version);
                   }
                   around_.context.feed(seen_);
                 });
  }

  void read_files() {
    const TimePoint now = around_.context.now().boot;
    std::vector<supervisor::SetupStep> steps = setup_steps(around_.context.settings);
    if (steps != found_)
      changed_at_ = now;
    found_ = std::move(steps);
    if (now - changed_at_ >= kSetupFilesRestFor)
      seen_.steps = found_;
  }

  void name_ignored_files() {
    if (std::exchange(has_named_, true))
      return;
    for (const std::string& name : ignored_setup_files(around_.context.settings)) {
      around_.context.log.write(
          Level::kWarning,
          "The first set-up ignores " + name +
              ", because its name does not end in .sh, .sql, .sql.gz, .sql.xz or .sql.zst.");
    }
  }

  const Surroundings& around_;
  SqlSession session_;
  supervisor::SetupSeen seen_;
  // The OwnServer::version() at which the database was found open.
  std::optional<std::string> open_at_;
  std::vector<supervisor::SetupStep> found_;  // at the last look
  TimePoint changed_at_{};
  bool has_named_ = false;
};

}  // namespace

std::unique_ptr<Service> make_setup_watch(const Surroundings& surroundings) {
  return std::make_unique<SetupWatch>(surroundings);
}

}  // namespace fluxpg::daemon
