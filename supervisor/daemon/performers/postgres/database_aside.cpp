#include "supervisor/daemon/performers/postgres/database_aside.hpp"

#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/os/volume/damaged_files.hpp"

namespace fluxpg::daemon {

namespace {
constexpr Duration kAsideDeadline = minutes(30);
constexpr Duration kRewindDeadline = std::chrono::hours(6);  // it may copy most of the database
}  // namespace

void DatabaseAside::move(bool for_good) {
  if (moves_ || deletes_)
    return;
  const Settings& s = context_.settings;
  if (const auto noted = note_repair(s, Repaired::kDatabase, context_.now().wall); !noted)
    return context_.log.write(Level::kError,
                              "PostgreSQL's data was not moved aside: " + noted.error());
  const std::string aside = s.postgres_data_dir + kOldCopyDirectory;
  const std::string folder = for_good ? aside + "/" + kKeptForGood : aside;
  run(moves_, {"set-database-aside", s.postgres_data_dir, folder},
      "PostgreSQL's data was moved aside to " + folder + ".", [this] {
        set_on_trial(context_.settings, Repaired::kDatabase, true);
        context_.feed(supervisor::DatabaseSetAside{});
      });
}

void DatabaseAside::give(const supervisor::GiveFirstAid& aid) {
  if (moves_)
    return;
  run(moves_, {"first-aid", to_text(aid.kind), context_.settings.postgres_data_dir}, "", [] {});
}

void DatabaseAside::delete_old_copy() {
  if (moves_ || deletes_)
    return;
  const std::string aside = context_.settings.postgres_data_dir + kOldCopyDirectory;
  std::vector<std::string> command = old_copies(context_.settings.postgres_data_dir);
  command.insert(command.begin(), {"rm", "-rf", "--one-file-system", "--"});
  run(deletes_, std::move(command),
      "The old copies in " + aside +
          " were deleted, because they were a day old or their space was needed.",
      [this, aside] {
        // It fails if the folder has other content. The daemon itself would hang on a frozen disk.
        run_child(context_, {{"rmdir", aside}, kAsideDeadline}, [](const Done&) {});
      });
}

void DatabaseAside::delete_old_version() {
  if (moves_ || deletes_)
    return;
  run(deletes_, {"upgrade-database", "step", "delete-old", context_.settings.postgres_data_dir},
      "The data from before the upgrade was deleted, because it was a week old or its space was "
      "needed.",
      [] {});
}

void DatabaseAside::run(bool& running, std::vector<std::string> command, const std::string& success,
                        std::function<void()> then) {
  running = true;
  // Not on the disk that may be full.
  const std::string output = context_.settings.status_socket + ".repair.log";
  const Duration deadline = command.at(1) == to_text(supervisor::GiveFirstAid::Kind::kRewind)
                                ? kRewindDeadline
                                : kAsideDeadline;
  run_child(context_, {std::move(command), deadline, {}, output},
            [this, &running, success, output, then = std::move(then)](const Done& done) {
              running = false;
              if (done)
                then();
              if (done && success.empty())
                return;
              context_.log.write(
                  done ? Level::kWarning : Level::kError,
                  done ? success : done.error() + " Its output is in " + output + ".");
            });
}

}  // namespace fluxpg::daemon
