#include "supervisor/daemon/probes/database/setup_watch.hpp"

#include <fluxpg/contract.h>

namespace fluxpg::daemon {

namespace {

constexpr const char* kHasSetupMarker =
    "SELECT EXISTS (SELECT FROM pg_catalog.pg_authid WHERE rolname OPERATOR(pg_catalog.=) "
    "'" FLUXPG_SETTING_UP_ROLE "' AND rolsuper)";

}  // namespace

// An open database is asked again only after a change of its definitions or of its role.
void SetupWatch::look() {
  const OwnServer& server = around_.server;
  const std::string& data = around_.context.settings.postgres_data_dir;
  if (!server.answers() || is_there(data + "/" FLUXPG_UNFINISHED)) {
    open_at_.reset();
    // A server that is down cannot learn that the set-up has ended.
    if (server.state() == ServerState::kDown && seen_.is_closed) {
      seen_.is_closed = false;
      around_.context.feed(seen_);
    }
    return;
  }
  if (session_.busy() || open_at_ == server.version())
    return;
  session_.run({kHasSetupMarker}, [this, data, version = server.version()](const SqlResult& rows) {
    if (rows) {
      seen_.is_closed = rows->at(0).at(0) == "t";
      seen_.is_restored = is_there(data + "/" FLUXPG_RESTORED);
      open_at_ = seen_.is_closed ? std::nullopt : std::optional(version);
    }
    around_.context.feed(seen_);
  });
}

void SetupWatch::read_files() {
  name_ignored_files();
  const TimePoint now = around_.context.now().boot;
  std::vector<supervisor::SetupStep> steps = setup_steps(around_.context.settings);
  if (steps != found_)
    changed_at_ = now;
  found_ = std::move(steps);
  if (now - changed_at_ >= kSetupFilesRestFor)
    seen_.steps = found_;
  if (!session_.busy())
    around_.context.feed(seen_);  // otherwise the server's answer does it
}

void SetupWatch::name_ignored_files() {
  if (has_named_)
    return;
  has_named_ = true;
  for (const std::string& name : ignored_setup_files(around_.context.settings)) {
    around_.context.log.write(
        Level::kWarning,
        "The first set-up ignores " + name +
            ", because its name does not end in .sh, .sql, .sql.gz, .sql.xz or .sql.zst.");
  }
}

}  // namespace fluxpg::daemon
