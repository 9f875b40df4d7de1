#include "supervisor/cli/init/successor.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "supervisor/cli/init/deployment.hpp"
#include "supervisor/daemon/config/spelling.hpp"
#include "supervisor/daemon/config/weak_secret.hpp"

namespace fluxpg::init {

namespace {

// Empty if the new cluster may use it. Otherwise the rest of "because the old one ...".
std::string flaw_of_old_password(const OldSource& source, const std::string& password) {
  if (source.is_public)
    return "is public, as the old app has no Enterprise";
  const bool is_plain = is_utf8(password) && !has_control(password) &&
                        daemon::spelling::unquoted(password) == password;
  daemon::Settings trial;
  trial.patroni_manage = true;
  trial.superuser_password = password;
  trial.replication_password = password;
  return is_plain && daemon::weak_secret(trial).empty() ? "" : "is weak or has stray characters";
}

// The import renames such a role.
bool is_role_of_new_cluster(const std::string& role) {
  return role == "replicator" || role == "rewind" || role.starts_with("fluxpg_");
}

// An MD5 hash is not imported, but POSTGRES_USER gets its password from a variable. There is only
// one such role.
bool can_be_postgres_user(const OldLogin& login) {
  if (login.user.empty() || login.password.empty())
    return false;
  return login.user != "postgres" && !is_role_of_new_cluster(login.user);
}

std::string advice_on_old_password(const OldSource& source, const OldLogin& login,
                                   const daemon::Settings& settings) {
  const std::string role = "The role " + shown_name(login.user, "USER");
  const bool is_superuser = login.user == "postgres";
  if (is_role_of_new_cluster(login.user))
    return role + " gets another name, which `fluxpgctl import report` shows.";
  if (!is_superuser && login.user != settings.user)
    return role +
           " loses its login if its password is stored as MD5. `fluxpgctl import check` says "
           "whether it is.";
  const std::string variable = is_superuser ? "POSTGRES_SUPERUSER_PASSWORD" : "POSTGRES_PASSWORD";
  const std::string old =
      is_superuser && login.password.empty() ? source.server.value(variable) : login.password;
  if (old == (is_superuser ? settings.superuser_password : settings.user_password))
    return role + " keeps its password, which is the value of " + variable + ".";
  const std::string flaw = old.empty() ? "" : flaw_of_old_password(source, old);
  const std::string reason = flaw.empty() ? "" : ", because the old one " + flaw;
  return role + " gets a NEW password" + reason + ". Give your application the value of " +
         variable + ".";
}

std::string advice_on_place(const OldLogin& login, const std::string& host,
                            const std::string& port) {
  if (login.host_variable.empty())
    return "Change the host and port that belong to " + login.origin + " to " + host + ":" + port +
           ".";
  return "In the component " + login.component + ", set " + login.host_variable + "=" + host +
         " and " + login.port_variable + "=" + port + ".";
}

}  // namespace

Expected<std::vector<std::string>, std::string> assignments_of_successor(
    const OldSource& source, const std::vector<std::string>& own) {
  const auto is_set = [&](const char* start) {
    return std::ranges::any_of(own,
                               [&](const std::string& each) { return each.starts_with(start); });
  };
  if (is_set("IMPORT_FROM=") || is_set("IMPORT_FROM_FILE="))
    return unexpected("--from makes IMPORT_FROM: leave out one of them.");
  // Without POSTGRES_DB, the database would be named after POSTGRES_USER.
  std::vector<std::string> all{"IMPORT_FROM=" + source.url, "POSTGRES_DB=" + source.database};

  const std::string of_superuser = source.server.value("POSTGRES_SUPERUSER_PASSWORD");
  const bool uses_superuser =
      std::ranges::count(source.logins, std::string("postgres"), &OldLogin::user) != 0;
  if (uses_superuser && flaw_of_old_password(source, of_superuser).empty())
    all.push_back("POSTGRES_SUPERUSER_PASSWORD=" + of_superuser);

  if (!is_set("POSTGRES_USER=")) {
    const auto login = std::ranges::find_if(source.logins, can_be_postgres_user);
    if (login == source.logins.end()) {
      all.insert(all.end(), {"POSTGRES_USER=", "POSTGRES_PASSWORD="});
    } else {
      all.push_back("POSTGRES_USER=" + login->user);
      if (flaw_of_old_password(source, login->password).empty())
        all.push_back("POSTGRES_PASSWORD=" + login->password);
    }
  }
  all.insert(all.end(), own.begin(), own.end());
  return all;
}

std::string advice_for_successor(const OldSource& source, const daemon::Settings& settings) {
  std::vector<std::string> lines;
  const auto say = [&](const std::string& line) {
    if (std::ranges::count(lines, printable(line)) == 0)
      lines.push_back(printable(line));
  };
  std::ranges::for_each(source.notes, say);
  // The old image's port works too, but only the pool's clients outlast a switchover.
  const bool has_pool = !daemon::is_port_of_cluster(settings, settings.pool_port);
  const std::string port = std::to_string(has_pool ? settings.pool_port : settings.primary_port);
  // The name of a container has the old app's name in it.
  const std::string place = source.server.name + ":" + port;
  const std::string unknown =
      "If your application logs in as postgres, give it the value of POSTGRES_SUPERUSER_PASSWORD.";
  if (source.logins.empty())
    say(unknown);
  for (const OldLogin& login : source.logins) {
    say(login.user.empty() ? unknown : advice_on_old_password(source, login, settings));
    if (login.place != lower_case(place))
      say(advice_on_place(login, source.server.name, port));
  }
  say("Applications connect to the database " +
      shown_name(settings.database.empty() ? source.database : settings.database, "DATABASE") +
      " at " + place + ".");
  return joined(lines, "\n");
}

}  // namespace fluxpg::init
