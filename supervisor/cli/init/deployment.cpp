#include "supervisor/cli/init/deployment.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>

#include "base/check.hpp"
#include "base/day.hpp"
#include "base/text.hpp"
#include "supervisor/daemon/config/backup_url.hpp"
#include "supervisor/daemon/config/spelling.hpp"
#include "supervisor/daemon/config/weak_secret.hpp"

namespace fluxpg::init {

namespace {

// Later, nodes without data take these variables for those of a cluster that has lost its database.
constexpr Duration kDeployedWithin = std::chrono::hours(7 * 24);

WallPoint wall_now() {
  return WallPoint(std::chrono::system_clock::now().time_since_epoch());
}

// Without that variable, the key would change with the cluster's secret. But RESTORE needs the key
// that the backups already have.
bool needs_cipher_pass(const daemon::Variables& variables, const Request& request) {
  const auto is_given = [&request](const std::string& name) {
    return std::ranges::any_of(request.assignments, [&name](const std::string& assignment) {
      return assignment.starts_with(name);
    });
  };
  const auto is_of_repository = [](const auto& variable) {
    return variable.first.starts_with("BACKUP_URL") || variable.first == "BACKUP_TYPE";
  };
  return std::ranges::any_of(variables, is_of_repository) && !is_given("BACKUP_CIPHER_") &&
         !is_given("RESTORE");
}

// Hexadecimal digits need no quotes in a URL or a shell.
std::string new_secret() {
  std::array<unsigned char, 48> bytes{};
  const int failed = ::getentropy(bytes.data(), bytes.size());
  CHECK(failed == 0);
  std::string text;
  for (const unsigned char byte : bytes)
    text += "0123456789abcdef"[byte % 16];
  return text;
}

}  // namespace

bool is_word(const std::string& text, std::string_view signs) {
  return std::ranges::all_of(text, [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || signs.find(c) != std::string::npos;
  });
}

std::string shown_name(const std::string& name, const char* placeholder) {
  return is_word(name, "_-.") ? name : placeholder;
}

// No value of sslmode means the same to libpq and to Node's pg. The node is on the application's
// own host, and encrypts from there on.
std::string how_to_connect(const daemon::Settings& settings, const std::string& host) {
  const bool has_role = !settings.user.empty();
  // An imported database keeps its name.
  const char* unnamed = settings.import_from.empty() ? "postgres" : "DATABASE";
  return "Applications connect to postgresql://" +
         shown_name(has_role ? settings.user : "postgres", "USER") + ":PASSWORD@" + host + ":" +
         std::to_string(settings.pool_port) + "/" +
         shown_name(settings.database.empty() ? unnamed : settings.database, "DATABASE") +
         "\nPASSWORD is the value of " +
         (has_role ? "POSTGRES_PASSWORD." : "POSTGRES_SUPERUSER_PASSWORD.");
}

Expected<Deployment, std::string> make_deployment(daemon::Variables defaults,
                                                  const Request& request) {
  if (!is_word(request.image, "._-/:@") || request.image.find("//") != std::string::npos)
    return unexpected("--image " + request.image +
                      " is no image name such as registry.example.com/fluxpg:1.");
  daemon::Variables variables = std::move(defaults);
  for (const char* name : {"CLUSTER_SECRET", "POSTGRES_SUPERUSER_PASSWORD",
                           "POSTGRES_REPLICATION_PASSWORD", "POSTGRES_PASSWORD"})
    variables[name] = new_secret();
  variables["NEW_DATABASE_UNTIL"] = day_text(wall_now() + kDeployedWithin);
  for (const std::string& assignment : request.assignments) {
    const std::string name = assignment.substr(0, assignment.find('='));
    if (name.empty() || name == assignment || !is_word(name, "_"))
      return unexpected("--set needs NAME=VALUE.");
    if (name == "NODES")
      return unexpected("NODES cannot be set with --set: use --nodes.");
    if (name == "ADVERTISE_ADDRESS")
      return unexpected(name +
                        " cannot be set with --set, because all nodes get the same variables.");
    const std::string value = assignment.substr(name.size() + 1);
    if (!is_utf8(value) || value.find_first_of("\r\n") != std::string::npos)
      return unexpected(name + " must be one line of text in UTF-8.");
    variables[name] = value;
    if (value.empty())
      variables.erase(name);
  }
  if (needs_cipher_pass(variables, request))
    variables["BACKUP_CIPHER_PASS"] = new_secret();
  if (const auto warnings = daemon::variable_warnings(variables); !warnings.empty())
    return unexpected(warnings.front());
  if (const auto url = variables.find("BACKUP_URL"); url != variables.end()) {
    const auto parts =
        daemon::variables_of_backup_url(daemon::spelling::unquoted(url->second), variables);
    if (!parts)
      return unexpected(parts.error());
  }
  auto loaded = daemon::load_settings("", daemon::environment_of(variables));
  if (!loaded)
    return unexpected(loaded.error());
  if (const std::string weak = daemon::weak_secret(loaded->settings); !weak.empty())
    return unexpected(weak + " can be guessed: leave it out, and init makes a strong one.");
  return Deployment{std::move(variables), std::move(loaded->settings)};
}

}  // namespace fluxpg::init
