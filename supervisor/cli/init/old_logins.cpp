#include "supervisor/cli/init/old_logins.hpp"

#include <algorithm>
#include <optional>

#include "base/http/url.hpp"
#include "base/text.hpp"
#include "supervisor/daemon/config/spelling.hpp"

namespace fluxpg::init {

namespace {

using OldServerNames = std::vector<std::string>;  // in lower case

// `places` is HOST or HOST:PORT, or several with commas between them.
bool leads_to_old_server(const std::string& places, const OldServerNames& names) {
  return std::ranges::any_of(words_of(lower_case(places), ","), [&](const std::string& place) {
    return std::ranges::count(names, place.substr(0, place.find(':'))) != 0;
  });
}

// `address` is HOSTS/DATABASE?PARAMETERS. As in libpq, a parameter wins over the other parts.
OldLogin login_of_url_parts(const std::string& credentials, const std::string& address) {
  const auto [location, query] = cut_at(address, '?');
  const auto [place, database] = cut_at(location, '/');
  const auto [user, password] = cut_at(credentials, ':');
  OldLogin login{"", lower_case(place), http::percent_decoded(database),
                 http::percent_decoded(user), http::percent_decoded(password)};
  for (const std::string& parameter : words_of(query, "&")) {
    const auto [name, value] = cut_at(parameter, '=');
    if (name == "host")
      login.place = lower_case(http::percent_decoded(value));
    if (name == "dbname")
      login.database = http::percent_decoded(value);
    if (name == "user")
      login.user = http::percent_decoded(value);
    if (name == "password")
      login.password = http::percent_decoded(value);
  }
  return login;
}

// Also reads the schemes of drivers, such as jdbc:postgresql and postgresql+asyncpg.
std::optional<OldLogin> old_login_in_url(const std::string& value, const OldServerNames& names) {
  const std::string url = daemon::spelling::unquoted(value);
  const std::size_t end_of_scheme = url.find("://");
  if (end_of_scheme == std::string::npos)
    return std::nullopt;
  const std::string scheme = lower_case(url.substr(0, end_of_scheme));
  const bool is_postgres = scheme.find("postg") != std::string::npos || scheme == "pgsql" ||
                           scheme == "psql" || scheme == "ecto";
  if (!is_postgres)
    return std::nullopt;
  const std::string rest = url.substr(end_of_scheme + 3);
  // People leave @, / and ? in a password unencoded, so the host begins after the last @ that a
  // name of the server follows.
  for (std::size_t at = rest.size(); at > 0; --at) {
    if (rest[at - 1] != '@')
      continue;
    OldLogin login = login_of_url_parts(rest.substr(0, at - 1), rest.substr(at));
    if (leads_to_old_server(login.place, names))
      return login;
  }
  OldLogin login = login_of_url_parts("", rest);
  const bool has_credentials = rest.find('@') < rest.find('?');
  if (has_credentials || !leads_to_old_server(login.place, names))
    return std::nullopt;
  return login;
}

// The variables whose names are the prefix and one of the endings, in any letter case.
daemon::Variables members_of_group(const OldComponent& client, const std::string& prefix,
                                   const char* endings) {
  const auto known = words_of(endings, " ");
  daemon::Variables found;
  for (const auto& [name, value] : client.variables) {
    const std::string lower = lower_case(name);
    const bool is_member =
        lower.starts_with(prefix) && std::ranges::count(known, lower.substr(prefix.size())) != 0;
    if (is_member && !value.empty())
      found[name] = value;
  }
  return found;
}

// One login for each variable of the group that names a database, so that a contradiction between
// them shows.
std::vector<OldLogin> old_logins_in_group(const OldComponent& client,
                                          const std::string& host_variable) {
  const std::string lower = lower_case(host_variable);
  const auto endings = words_of("host hostname server addr address", " ");
  const auto ending =
      std::ranges::find_if(endings, [&](const std::string& each) { return lower.ends_with(each); });
  if (ending == endings.end())
    return {};
  const std::string prefix = lower.substr(0, lower.size() - ending->size());
  const auto first = [&](const char* of) {
    const auto found = members_of_group(client, prefix, of);
    return found.empty() ? std::string() : found.begin()->second;
  };
  OldLogin login{host_variable, lower_case(daemon::spelling::unquoted(client.value(host_variable))),
                 "", first("user username"), first("password pass passwd pwd")};
  if (const std::string port = first("port"); !port.empty())
    login.place += ":" + port;
  const auto ports = members_of_group(client, prefix, "port");
  login.host_variable = host_variable;
  login.port_variable =
      host_variable.substr(0, prefix.size()) + (lower == host_variable ? "port" : "PORT");
  if (!ports.empty())
    login.port_variable = ports.begin()->first;
  const auto databases =
      members_of_group(client, prefix, "database db dbname db_name database_name name");
  if (databases.empty())
    return {login};
  std::vector<OldLogin> logins;
  for (const auto& [name, value] : databases) {
    login.origin = name;
    login.database = value;
    logins.push_back(login);
  }
  return logins;
}

std::vector<OldLogin> old_logins_of_client(const OldComponent& client,
                                           const OldServerNames& names) {
  std::vector<OldLogin> logins;
  for (const auto& [name, value] : client.variables) {
    if (auto login = old_login_in_url(value, names)) {
      login->origin = name;
      logins.push_back(*login);
    } else if (leads_to_old_server(daemon::spelling::unquoted(value), names)) {
      const auto group = old_logins_in_group(client, name);
      logins.insert(logins.end(), group.begin(), group.end());
    }
  }
  return logins;
}

}  // namespace

std::vector<OldLogin> find_old_logins(const OldApp& app, const std::vector<std::string>& hosts) {
  OldServerNames names = hosts;
  names.push_back(app.server.name);
  for (const char* prefix : {"flux", "zel"})
    names.push_back(prefix + app.server.name + "_" + app.name);  // the name of its container
  std::ranges::transform(names, names.begin(), lower_case);
  std::vector<OldLogin> logins;
  for (const OldComponent& client : app.clients) {
    for (OldLogin& login : old_logins_of_client(client, names)) {
      login.origin += " of the component " + client.name;
      login.component = client.name;
      // The application fills in a value such as ${DB_NAME}, so the specification does not show it.
      for (std::string* value : {&login.database, &login.user, &login.password}) {
        if (value->find("${") != std::string::npos)
          value->clear();
      }
      logins.push_back(std::move(login));
    }
  }
  return logins;
}

}  // namespace fluxpg::init
