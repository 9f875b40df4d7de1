// fluxpgd: reads arguments and settings, then runs the daemon.
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <cstdlib>

#include "base/version.hpp"
#include "supervisor/daemon/config/kept_secrets.hpp"
#include "supervisor/daemon/config/public_secrets.hpp"
#include "supervisor/daemon/config/variables.hpp"
#include "supervisor/daemon/runtime/daemon.hpp"

namespace {

constexpr const char* kFooter =
    R"(Settings come from the file and from the environment, which overrides it; `fluxpgd --reference` lists them all.
Exit codes: 0 asked to end, 1 the machine does not let it run, 64 usage, 78 bad configuration (one sentence says which setting, and what is allowed).

Examples:
  fluxpgd --config FILE
  fluxpgd --config FILE --print-effective    every setting, its value and where it came from; secrets are hidden
  fluxpgd --run COMMAND...                   runs it with clean variables, and with NAME in place of NAME_FILE
)";

}  // namespace

int main(int argc, char** argv) {
  const auto variables = fluxpg::daemon::clean_own_environment();
  if (argc > 2 && std::string_view(argv[1]) == "--run") {
    ::execvp(argv[2], argv + 2);
    std::perror(argv[2]);
    return 1;
  }
  CLI::App app{
      "fluxpgd runs on every node of a PostgreSQL cluster. It replaces dead nodes in etcd, and "
      "starts etcd, Patroni and HAProxy."};
  app.footer(kFooter);
  app.set_version_flag("--version", std::string("fluxpgd ") + fluxpg::version());
  std::string file;
  bool check = false, print = false, reference = false;
  app.add_option("--config", file, "YAML file with settings");
  app.add_flag("--check-config", check, "check the configuration, and exit");
  app.add_flag("--print-effective", print, "print all settings with their values, and exit");
  app.add_flag("--reference", reference, "print all settings that exist, and exit");
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& e) {
    return app.exit(e) == 0 ? 0 : 64;
  }
  if (reference)
    return std::fputs(fluxpg::daemon::reference_text().c_str(), stdout) < 0 ? 1 : 0;
  auto loaded = fluxpg::daemon::load_settings(file, fluxpg::daemon::environment_of(variables));
  const auto warnings = fluxpg::daemon::variable_warnings(variables);
  for (const std::string& warning : warnings)
    std::fprintf(stderr, "warning: %s\n", warning.c_str());
  if (!loaded) {
    std::fprintf(stderr, "%s\n", loaded.error().c_str());
    return fluxpg::daemon::kExitBadConfiguration;
  }
  const fluxpg::daemon::Settings& settings = loaded->settings;
  if (!settings.nodes.empty() && !loaded->sources.contains("postgres.trusted_networks"))
    loaded->settings.trusted_networks = fluxpg::daemon::own_networks();
  const std::string address =
      settings.advertise_address.empty() ? settings.flux_node_host_ip : settings.advertise_address;
  if (const std::string refusal =
          check && !address.empty() ? refuse_weak_secret(settings, address) : "";
      !refusal.empty()) {
    std::fprintf(stderr, "%s\n", refusal.c_str());
    return fluxpg::daemon::kExitBadConfiguration;
  }
  if (const auto parameters = fluxpg::daemon::postgres_settings(settings.postgres_settings);
      !parameters && check)
    std::fprintf(stderr, "warning: POSTGRES_SETTINGS is not used: %s\n",
                 parameters.error().c_str());
  if (print)
    std::fputs(effective_text(*loaded).c_str(), stdout);
  if (check)
    std::puts("The configuration is valid.");
  if (print || check)
    return 0;
  loaded->settings.warnings = warnings;
  loaded->settings.secret_variables = fluxpg::daemon::secrets_among(variables);
  continue_with(read_kept_secrets(settings), loaded->settings);
  return fluxpg::daemon::Daemon(settings).run();
}
