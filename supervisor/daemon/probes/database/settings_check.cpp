#include "supervisor/daemon/probes/database/settings_check.hpp"

#include <filesystem>

#include "supervisor/daemon/clients/database_setup.hpp"
#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/os/volume/majors.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kCheckTakes = minutes(2);

}  // namespace

void check_postgres_settings(const Context& context) {
  const auto end = [&context](const std::string& error) {
    context.feed(supervisor::PostgresSettingsChecked{error});
  };
  const Settings& s = context.settings;
  const auto wanted = postgres_settings(s.postgres_settings);
  if (!wanted)
    return end(wanted.error());
  if (wanted->empty())
    return end("");
  std::vector<std::string> command =
      as_postgres(s, {s.postgres_check_program, running_programs(s)});
  for (const auto& [name, value] : *wanted)
    command.push_back(name + "=" + value);
  const std::string output = s.data_dir + "/settings-check.log";
  std::error_code ignored;
  std::filesystem::remove(output, ignored);
  run_child(context, {command, output, kCheckTakes, {"LANG=C.UTF-8"}},
            [end, output](const Done& done) {
              if (done)
                return end("");
              const std::string error = error_in(read_file(output).value_or(""));
              end(error.empty() ? done.error() : error);
            });
}

}  // namespace fluxpg::daemon
