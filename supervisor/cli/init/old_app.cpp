#include "supervisor/cli/init/old_app.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <format>
#include <nlohmann/json.hpp>
#include <optional>

#include "base/http/url.hpp"
#include "base/text.hpp"
#include "discovery/specification.hpp"
#include "supervisor/daemon/config/spelling.hpp"

namespace fluxpg::init {

namespace {

// Ten components within Flux's limits have about a tenth of this.
constexpr std::size_t kLargestOldSpecification = 1 << 20;

// No error shows the path, because people paste the specification itself in its place.
Expected<std::string, std::string> bytes_of_specification(const std::string& path) {
  const auto unreadable = [](int error) {
    return unexpected(std::string("The file of --from cannot be read: ") + std::strerror(error) +
                      ".");
  };
  std::FILE* file = path == "-" ? stdin : std::fopen(path.c_str(), "rb");
  if (file == nullptr)
    return unreadable(errno);
  std::string bytes(kLargestOldSpecification + 1, '\0');
  bytes.resize(std::fread(bytes.data(), 1, bytes.size(), file));
  const int error = std::ferror(file) != 0 ? errno : 0;
  if (file != stdin)
    std::fclose(file);
  if (error != 0)
    return unreadable(error);
  if (bytes.size() > kLargestOldSpecification)
    return unexpected("--from has more than 1 MB: give it the specification of one app.");
  if (daemon::spelling::trimmed(bytes).empty())
    return unexpected(
        "--from is empty: give it the old app's specification, and add -i if `docker "
        "run` passes it on.");
  return bytes;
}

// PowerShell's > writes UTF-16. JSON has other characters than ASCII only in strings, where an
// escape can stand for them.
std::string json_without_utf16(const std::string& bytes) {
  const bool low_first = bytes.starts_with("\xFF\xFE");
  if (!low_first && !bytes.starts_with("\xFE\xFF"))
    return daemon::spelling::without_byte_order_mark(bytes);
  std::string text;
  for (std::size_t at = 2; at + 1 < bytes.size(); at += 2) {
    const unsigned low = static_cast<unsigned char>(bytes[low_first ? at : at + 1]);
    const unsigned high = static_cast<unsigned char>(bytes[low_first ? at + 1 : at]);
    text += high == 0 && low < 0x80 ? std::string(1, static_cast<char>(low))
                                    : std::format("\\u{:02x}{:02x}", high, low);
  }
  return text;
}

// Null if there is no such field. A copy of a deeply nested value would overflow the stack.
const nlohmann::json& specified(const nlohmann::json& object, const char* field) {
  static const nlohmann::json kAbsent;
  const auto found = object.find(field);
  return found == object.end() ? kAbsent : *found;
}

std::string specified_text(const nlohmann::json& value) {
  if (value.is_number_unsigned())
    return std::to_string(value.get<std::uint64_t>());
  return value.is_string() ? value.get<std::string>() : "";
}

// An entry that is no port stays empty, so that the later ones keep their places.
std::vector<std::string> specified_ports(const nlohmann::json& object, const char* field) {
  std::vector<std::string> list;
  for (const nlohmann::json& each : specified(object, field)) {
    const auto port = discovery::specified_port(each);
    list.push_back(port ? std::to_string(*port) : "");
  }
  return list;
}

OldComponent specified_component(const nlohmann::json& object) {
  OldComponent component;
  component.name = specified_text(specified(object, "name"));
  // Early specifications have the first spelling.
  for (const char* field : {"enviromentParameters", "environmentParameters"}) {
    for (const nlohmann::json& entry : specified(object, field)) {
      const std::string each = specified_text(entry);
      const std::size_t equals = each.find('=');
      if (equals != std::string::npos)
        component.variables[each.substr(0, equals)] = each.substr(equals + 1);
    }
  }
  const auto inside = specified_ports(object, "containerPorts");
  const auto outside = specified_ports(object, "ports");
  for (std::size_t i = 0; i < std::min(inside.size(), outside.size()); ++i)
    component.published.emplace(inside[i], outside[i]);
  for (const char* field : {"cpu", "ram", "hdd"}) {
    if (const auto amount = discovery::specified_number(specified(object, field)))
      component.resources[field] = *amount;
  }
  return component;
}

// A copy of the image in another registry counts too.
bool runs_image_of_flux(const nlohmann::json& component) {
  const std::string image = specified_text(specified(component, "repotag"));
  const std::string last_part = image.substr(image.rfind('/') + 1);
  return last_part.substr(0, last_part.find_first_of(":@")) == "flux-pg-cluster";
}

Expected<OldApp, std::string> specified_app(const nlohmann::json& specification) {
  const nlohmann::json& compose = specified(specification, "compose");
  const nlohmann::json& enterprise = specified(specification, "enterprise");
  const bool is_enterprise = enterprise == true || !specified_text(enterprise).empty();
  const bool has_components = compose.is_array() && !compose.empty();
  if (!has_components && is_enterprise)
    return unexpected(
        "This specification of an Enterprise app is encrypted: log in to Flux as the app's owner, "
        "and save the specification with its components from the app's page.");
  if (!has_components)
    return unexpected(
        "--from has no components in a list `compose`: give it the whole specification of the old "
        "app.");
  const auto servers = std::count_if(compose.begin(), compose.end(), runs_image_of_flux);
  if (servers == 0)
    return unexpected(
        "No component runs the image flux-pg-cluster: for another PostgreSQL, use "
        "--set IMPORT_FROM=URL instead of --from.");
  if (servers > 1)
    return unexpected(
        "Several components run the image flux-pg-cluster: remove all but one of them "
        "from the file of --from.");
  OldApp app;
  app.name = specified_text(specified(specification, "name"));
  app.is_public = !is_enterprise;
  for (const nlohmann::json& each : compose) {
    OldComponent& component = runs_image_of_flux(each) ? app.server : app.clients.emplace_back();
    component = specified_component(each);
  }
  for (const char* field : {"cpu", "ram", "hdd"}) {
    const nlohmann::json& amount =
        specified(*std::find_if(compose.begin(), compose.end(), runs_image_of_flux), field);
    if (!amount.is_null() && !app.server.resources.contains(field))
      return unexpected(
          std::string("`") + field +
          "` of the component of flux-pg-cluster is no number: correct it in the file of --from.");
  }
  if (app.server.name.empty())
    return unexpected(
        "The component of flux-pg-cluster has no name: add it to the file of --from.");
  return app;
}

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

std::string OldComponent::value(const std::string& variable) const {
  const auto found = variables.find(variable);
  return found == variables.end() ? "" : found->second;
}

Expected<OldApp, std::string> read_old_app(const std::string& path) {
  const auto bytes = bytes_of_specification(path);
  if (!bytes)
    return unexpected(bytes.error());
  // The parser's own message would quote the text near the error, which may be a password.
  const auto json = nlohmann::json::parse(json_without_utf16(*bytes), nullptr, false);
  if (json.is_discarded())
    return unexpected(
        "--from is not valid JSON: save the old app's specification again, as plain text.");
  if (specified(json, "status") == "error")
    return unexpected(
        "--from has an error of the Flux API instead of a specification: check the old "
        "app's name, and save it again.");
  return specified_app(json.contains("data") ? json.at("data") : json);
}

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
