#include "supervisor/daemon/probes/database/settings_check.hpp"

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
  const Child check{command, kCheckTakes, {"LANG=C.UTF-8"}};
  ask_child(context, check, [end](const Done& done, const std::string& output) {
    if (done)
      return end("");
    const std::string error = error_in(output);
    end(error.empty() ? done.error() : error);
  });
}

}  // namespace fluxpg::daemon
