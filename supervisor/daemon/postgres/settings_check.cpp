#include "supervisor/daemon/postgres/settings_check.hpp"

#include <filesystem>

#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/postgres/database_setup.hpp"

namespace fluxpg::runtime {

namespace {

constexpr Duration kCheckTakes = minutes(2);

}  // namespace

void SettingsCheck::start() {
  const Settings& s = context_.settings;
  const auto wanted = postgres_settings(s.postgres_settings);
  if (!wanted) return end(wanted.error());
  if (wanted->empty()) return end("");
  std::vector<std::string> command = as_postgres(s, {s.postgres_check_program, s.postgres_bin_dir});
  for (const auto& [name, value] : *wanted) command.push_back(name + "=" + value);
  const std::string output = s.data_dir + "/settings-check.log";
  std::error_code ignored;
  std::filesystem::remove(output, ignored);
  run_child(context_, {command, output, kCheckTakes, {"LANG=C.UTF-8"}}, [this, output](const Done& done) {
    if (done) return end("");
    const std::string error = error_in(read_file(output).value_or(""));
    end(error.empty() ? done.error() : error);
  });
}

void SettingsCheck::end(const std::string& error) { context_.feed(supervisor::PostgresSettingsChecked{error}); }

}  // namespace fluxpg::runtime
