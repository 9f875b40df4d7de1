#include "supervisor/cli/init/successor.hpp"

#include <algorithm>
#include <map>

#include "base/endpoint.hpp"
#include "base/http/url.hpp"
#include "base/text.hpp"
#include "supervisor/cli/init/deployment.hpp"
#include "supervisor/daemon/config/spelling.hpp"
#include "supervisor/daemon/config/weak_secret.hpp"

namespace fluxpg::init {

namespace {

constexpr std::size_t kLongestOldDatabase = 63;  // PostgreSQL cuts a longer name

// The table of ports decides, because HOST_POSTGRES_PORT opens nothing.
Expected<std::string, std::string> port_of_old_server(const OldComponent& server) {
  const std::string own = server.value("POSTGRES_PORT");
  const auto found = server.published.find(own.empty() ? "5432" : own);
  if (found != server.published.end() && endpoint_from_text("127.0.0.1:" + found->second))
    return found->second;
  return unexpected("The component " + server.name +
                    " does not publish PostgreSQL's port, so a new app cannot import from it: copy "
                    "the database with pg_dump from "
                    "inside the old app.");
}

// Flux lists a host with the port of its own API, such as 16127 or 16137.
Expected<std::vector<std::string>, std::string> hosts_of_old_app(const Request& request,
                                                                 const std::string& published) {
  std::vector<std::string> hosts;
  for (const std::string& each : words_of(joined(request.old_hosts, ","), ", \t\r\n")) {
    const std::string host = each.substr(0, each.find(':'));
    const std::string port = each.substr(host.size());
    const bool is_of_api = port.size() == 6 && port.starts_with(":161");
    const bool has_known_port = port.empty() || is_of_api || port == ":" + published;
    if (host.empty() || !is_word(host, ".-") || !has_known_port)
      return unexpected(
          "--old-hosts needs IPv4 addresses or names without a port, with commas between them.");
    if (std::ranges::count(hosts, host) == 0)
      hosts.push_back(host);
  }
  if (hosts.empty())
    return unexpected(
        "A specification has no addresses: add --old-hosts with those of all hosts on "
        "the old app's page.");
  return hosts;
}

std::string url_of_old_database(const OldSource& source, const std::vector<std::string>& hosts,
                                const std::string& port, bool has_tls) {
  const std::string places = joined(hosts, ":" + port + ",") + ":" + port;
  return "postgresql://postgres:" +
         http::percent_encoded(source.server.value("POSTGRES_SUPERUSER_PASSWORD")) + "@" + places +
         "/" + http::percent_encoded(source.database) + "?target_session_attrs=primary" +
         (has_tls ? "&sslmode=require" : "");
}

// Each database that a variable names, with the first such variable.
std::map<std::string, std::string> named_old_databases(const std::vector<OldLogin>& logins) {
  std::map<std::string, std::string> origins;
  for (const OldLogin& login : logins) {
    if (!login.database.empty())
      origins.emplace(login.database, login.origin);
  }
  return origins;
}

Expected<std::string, std::string> only_old_database(const OldComponent& server,
                                                     const std::vector<OldLogin>& logins) {
  const auto named = named_old_databases(logins);
  if (named.size() > 1) {
    std::vector<std::string> list;
    for (const auto& [database, origin] : named)
      list.push_back(shown_name(database, "DATABASE") + " in " + origin);
    return unexpected("The application uses several databases (" + joined(list, ", ") +
                      "), and an import moves one: choose it with --database NAME.");
  }
  const std::string made = server.value("POSTGRES_DB");
  const std::string hint =
      made.empty() ? ""
                   : " (POSTGRES_DB of the old server is " + shown_name(made, "DATABASE") + ")";
  const std::string cure = ": name the application's database with --database NAME" + hint + ".";
  if (logins.empty())
    return unexpected("No variable of the application names a database of the component " +
                      server.name + cure);
  const auto unnamed = std::ranges::find(logins, std::string(), &OldLogin::database);
  if (unnamed != logins.end())
    return unexpected(unnamed->origin + " does not show which database it uses" + cure);
  return named.begin()->first;
}

std::vector<std::string> notes_on_old_databases(const Request& request, const OldSource& source,
                                                const std::vector<OldLogin>& logins) {
  auto others = named_old_databases(logins);
  const std::string origin = request.old_database ? "--database" : others.at(source.database);
  std::vector<std::string> notes{"The new cluster imports the database " +
                                 shown_name(source.database, "DATABASE") + ", as named in " +
                                 origin + "."};
  if (const std::string made = source.server.value("POSTGRES_DB"); !made.empty())
    others.emplace(made, "POSTGRES_DB of the old server");
  others.erase(source.database);
  for (const auto& [database, where] : others)
    notes.push_back("It does NOT import the database " + shown_name(database, "DATABASE") +
                    ", which is named in " + where + ".");
  return notes;
}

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

Expected<OldSource, std::string> find_old_source(const Request& request) {
  const auto app = read_old_app(request.old_specification.value_or(""));
  if (!app)
    return unexpected(app.error());
  const auto port = port_of_old_server(app->server);
  if (!port)
    return unexpected(port.error());
  if (app->server.value("POSTGRES_SUPERUSER_PASSWORD").empty())
    return unexpected(
        "The component " + app->server.name +
        " does not show POSTGRES_SUPERUSER_PASSWORD: add that variable to the file of --from.");
  const auto hosts = hosts_of_old_app(request, *port);
  if (!hosts)
    return unexpected(hosts.error());

  const std::vector<OldLogin> logins = find_old_logins(*app, *hosts);
  const auto database = request.old_database
                            ? Expected<std::string, std::string>(*request.old_database)
                            : only_old_database(app->server, logins);
  if (!database)
    return unexpected(database.error());
  if (database->empty() || database->size() > kLongestOldDatabase ||
      database->find("://") != std::string::npos)
    return unexpected(
        "The name of a database has 1 to 63 bytes, and is no URL: give it as --database NAME.");

  OldSource source{app->server, *database, "", logins, {}, app->is_public};
  std::erase_if(source.logins, [&](const OldLogin& login) {
    return !login.database.empty() && login.database != source.database;
  });
  source.notes = notes_on_old_databases(request, source, logins);
  const bool has_tls = daemon::spelling::flag(source.server.value("SSL_ENABLED")).value_or(false);
  if (!has_tls)
    source.notes.emplace_back(
        "The old server does not have SSL_ENABLED=true, so the import refuses it. To send "
        "the data across the Internet unencrypted, add &sslmode=disable to IMPORT_FROM.");
  source.url = url_of_old_database(source, *hosts, *port, has_tls);
  return source;
}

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
