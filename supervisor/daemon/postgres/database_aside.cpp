#include "supervisor/daemon/postgres/database_aside.hpp"

#include "supervisor/daemon/etcd/damaged_files.hpp"
#include "supervisor/daemon/os/child.hpp"

namespace fluxpg::runtime {

namespace {
constexpr Duration kAsideDeadline = minutes(30);
}  // namespace

void DatabaseAside::move() {
  if (moves_ || deletes_) return;
  const Settings& s = context_.settings;
  if (const auto noted = note_repair(s, Repaired::kDatabase, context_.now().wall); !noted)
    return context_.log.write(Level::kError, "PostgreSQL's data was not moved aside: " + noted.error());
  const std::string aside = s.postgres_data_dir + kOldCopyDirectory;
  run(moves_, {"set-database-aside", s.postgres_data_dir, aside}, "PostgreSQL's data was moved aside to " + aside + ".");
}

void DatabaseAside::delete_old_copy() {
  if (moves_ || deletes_) return;
  const std::string aside = context_.settings.postgres_data_dir + kOldCopyDirectory;
  run(deletes_, {"rm", "-rf", "--one-file-system", "--", aside}, aside + " was deleted, because it was a day old or its room was needed.");
}

void DatabaseAside::run(bool& running, std::vector<std::string> command, const std::string& success) {
  running = true;
  const std::string output = context_.settings.status_socket + ".repair.log";  // not on the disk that may be full
  run_child(context_, {std::move(command), output, kAsideDeadline}, [this, &running, success, output](const Done& done) {
    running = false;
    context_.log.write(done ? Level::kWarning : Level::kError, done ? success : done.error() + " Its output is in " + output + ".");
  });
}

}  // namespace fluxpg::runtime
