// Reads settings from the file and the environment, then checks the rules for several settings.
#include "supervisor/daemon/config/config.hpp"

#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <fstream>
#include <sstream>

#include "base/text.hpp"
#include "discovery/node_list.hpp"
#include "supervisor/daemon/config/config_table.hpp"
#include "supervisor/daemon/config/spelling.hpp"
#include "supervisor/daemon/config/variables.hpp"

namespace fluxpg::daemon {

namespace {

constexpr std::size_t kLargestFile = 1 << 20;

// The environment variable of a setting; the first one if there are two.
std::string first_env(const Row& row) {
  return std::string(row.env).substr(0, std::string(row.env).find('|'));
}

const Row& row_named(const std::string& name) {
  return *std::find_if(table().begin(), table().end(),
                       [&](const Row& row) { return row.name == name; });
}

// Causes that neither the parser's message nor an editor shows.
const char* invisible_fault(const std::string& yaml) {
  if (yaml.find("\n\t") != std::string::npos)
    return "; indent with spaces, not tabs";
  if (yaml.find("\xC2\xA0") != std::string::npos)
    return "; the file has a no-break space";
  return yaml.find('\n') == std::string::npos && yaml.find('\r') != std::string::npos
             ? "; its lines end with CR alone"
             : "";
}

class Reader {
 public:
  explicit Reader(std::string file) : file_(std::move(file)) {}

  // Each returns one sentence about the first error, or an empty text.
  std::string read_file();
  std::string read_environment(const Environment& environment);
  std::string check_and_complete();

  Loaded take() { return std::move(loaded_); }

 private:
  std::string at_line(const YAML::Node& node) const {
    return file_ + ":" + std::to_string(node.Mark().line + 1);
  }
  std::string given_as(const Row& row) const;  // the setting's name in its source, for messages
  std::string bad(const Row& row, const std::string& text, const std::string& what) const;
  std::string take_value(const Row& row, const std::string& text, const std::string& source);
  std::string read_section(const YAML::Node& section, const std::string& prefix);
  std::string read_entry(const YAML::Node& key, const YAML::Node& value, const std::string& prefix);
  std::string check_ports(const std::string& section);
  std::string check_order(const char* smaller, const char* larger, std::int64_t factor) const;
  std::string missing(const Row& row) const;

  std::string file_;
  Loaded loaded_;
};

std::string Reader::given_as(const Row& row) const {
  const auto source = loaded_.sources.find(row.name);
  const bool in_file = source != loaded_.sources.end() && source->second != "environment";
  return row.env[0] == '\0' || in_file ? row.name : first_env(row);
}

std::string Reader::bad(const Row& row, const std::string& text, const std::string& what) const {
  const auto source = loaded_.sources.find(row.name);
  const bool may_have_secret =
      is_secret(row) || (row.kind == Kind::kUrl && text.find('@') != std::string::npos);
  return given_as(row) + (may_have_secret ? "" : " = \"" + text.substr(0, 80) + "\"") + " (" +
         (source == loaded_.sources.end() ? "default" : source->second) +
         ") is not allowed: " + what + ".";
}

std::string Reader::take_value(const Row& row, const std::string& text, const std::string& source) {
  const std::string value = spelling::clean(row, text);
  if (value.empty())
    return "";
  loaded_.sources[row.name] = source;
  if (set(loaded_.settings, row, value))
    return "";
  if (row.kind == Kind::kNodes)
    return given_as(row) + " (" + source +
           ") is not allowed: " + discovery::parse_nodes(value).error() + ".";
  const std::size_t line_end = value.find_first_of("\r\n");  // the next line may be a password
  if (line_end != std::string::npos && !is_secret(row))
    return bad(row, value.substr(0, line_end), "it has more than one line");
  const std::string cause = spelling::ambiguity(row, value);
  return bad(row, value, (cause.empty() ? "" : cause + "; ") + allowed(row));
}

std::string Reader::read_file() {
  if (file_.empty())
    return "";
  std::ifstream in(file_, std::ios::binary);
  std::ostringstream content;
  if (!in || !(content << in.rdbuf()))
    return "The configuration file " + file_ + " cannot be read, or is empty.";
  if (content.str().size() > kLargestFile)
    return "The configuration file " + file_ + " is larger than 1 MB.";
  try {
    const YAML::Node root = YAML::Load(content.str());
    if (root.IsNull())
      return "";
    if (!root.IsMap())
      return "The configuration file " + file_ +
             " is not allowed: it needs settings as \"name: value\", some in sections.";
    return read_section(root, "");
  } catch (const YAML::Exception& e) {
    return file_ + ":" + std::to_string(e.mark.line + 1) + " is not valid YAML: " + e.msg +
           invisible_fault(content.str()) + ".";
  }
}

std::string Reader::read_section(const YAML::Node& section, const std::string& prefix) {
  for (const auto& entry : section) {
    auto error = read_entry(entry.first, entry.second, prefix);
    if (!error.empty())
      return error;
  }
  return "";
}

std::string Reader::read_entry(const YAML::Node& key, const YAML::Node& value,
                               const std::string& prefix) {
  if (!key.IsScalar())
    return "A key that is not a word (" + at_line(key) + ") is not allowed.";
  const std::string name = prefix + lower_case(spelling::trimmed(key.Scalar()));
  const auto row =
      std::find_if(table().begin(), table().end(), [&](const Row& r) { return r.name == name; });
  if (row != table().end()) {
    if (loaded_.sources.count(name) != 0)
      return name + " (" + at_line(key) + ") is not allowed: it is already set at " +
             loaded_.sources[name] + ".";
    if (value.IsNull())
      return "";
    if (value.IsSequence() && (row->kind == Kind::kNetworks || row->kind == Kind::kUrl ||
                               row->kind == Kind::kNodes || row->kind == Kind::kPlaces)) {
      std::string items;
      for (const auto& item : value)
        items += item.as<std::string>() + ",";
      return take_value(*row, "[" + items + "]", at_line(key));
    }
    if (!value.IsScalar())
      return name + " (" + at_line(key) +
             ") is not allowed: a single value is needed, not a list or a section.";
    return take_value(*row, value.Scalar(), at_line(key));
  }
  const auto section = std::find_if(table().begin(), table().end(), [&](const Row& r) {
    return std::string(r.name).rfind(name + ".", 0) == 0;
  });
  if (prefix.empty() && section != table().end()) {
    if (value.IsNull())
      return "";
    if (!value.IsMap())
      return name + " (" + at_line(key) +
             ") is not allowed: it is a section and needs settings below it.";
    return read_section(value, name + ".");
  }
  return name + " (" + at_line(key) + ") is not a setting: fluxpgd --reference lists them all.";
}

std::string Reader::read_environment(const Environment& environment) {
  loaded_.settings.restores = !read_variable("RESTORE", environment).value_or("").empty();
  for (const Row& row : table()) {
    std::istringstream names(row.env);
    for (std::string name; std::getline(names, name, '|');) {
      const auto value = read_variable(name, environment);
      if (!value)
        return value.error();
      if (value->empty())
        continue;
      auto error = take_value(row, *value, "environment");
      if (!error.empty())
        return error;
      break;
    }
  }
  return "";
}

std::string Reader::missing(const Row& row) const {
  return first_env(row) + " (or " + row.name +
         " in the configuration file) is missing: a password of printable characters is needed.";
}

// No two of the section's ports may be the same.
std::string Reader::check_ports(const std::string& section) {
  std::map<std::string, const Row*> seen;
  for (const Row& row : table()) {
    if (std::string(row.name).rfind(section + ".", 0) != 0)
      continue;
    const auto [other, fresh] = seen.try_emplace(get(loaded_.settings, row), &row);
    if (fresh)
      continue;
    // The message names the setting that was set, not a default.
    const bool given = loaded_.sources.count(row.name) != 0;
    const Row& blamed = given ? row : *other->second;
    const Row& holder = given ? *other->second : row;
    return bad(blamed, other->first, given_as(holder) + " has that port already");
  }
  return "";
}

std::string Reader::check_order(const char* smaller, const char* larger,
                                std::int64_t factor) const {
  const Row low = row_named(smaller);
  const Row high = row_named(larger);
  const auto least = *duration_from_text(get(loaded_.settings, low)) * factor;
  const std::string text = get(loaded_.settings, high);
  if (*duration_from_text(text) >= least)
    return "";
  const std::string what = "at least " + (factor == 1 ? "" : std::to_string(factor) + " times ") +
                           low.name + " is needed, which is " + get(loaded_.settings, low);
  return bad(high, text, what);
}

std::string Reader::check_and_complete() {
  Settings& s = loaded_.settings;
  if (s.replication_password.empty() && (s.patroni_manage || s.secrets.empty()))
    return missing(row_named("postgres.replication_password"));
  if (s.superuser_password.empty() && (s.user.empty() || s.user == "postgres"))
    s.superuser_password = s.user_password;
  if (s.superuser_password.empty() && s.patroni_manage)
    return missing(row_named("postgres.superuser_password"));
  s.listing.from_nodes = !s.nodes.empty();
  if (loaded_.sources.count("listing.absence_window") != 0)
    s.listing.dead_absence_window = s.listing.absence_window;
  s.secret_is_password = s.secrets.empty();
  if (s.secrets.empty())
    s.secrets = {s.replication_password};
  if (s.postgres_bin_dir.empty())
    s.postgres_bin_dir = "/usr/lib/postgresql/" + std::to_string(s.postgres_major) + "/bin";

  const auto complete = [](std::uint16_t& host, std::uint16_t own) {
    host = host == 0 ? own : host;
  };
  complete(s.host_ports.postgres, s.ports.postgres);
  complete(s.host_ports.patroni, s.ports.patroni);
  complete(s.host_ports.etcd_client, s.ports.etcd_client);
  complete(s.host_ports.etcd_peer, s.ports.etcd_peer);
  complete(s.host_ports.gossip, s.ports.gossip);

  std::string error = check_ports("ports");
  if (error.empty())
    error = check_ports("host_ports");
  if (error.empty())
    error = check_order("gossip.suspicion_min", "gossip.suspicion_max", 1);
  if (error.empty())
    error = check_order("rules.call_deadline", "rules.void_after", 2);
  if (error.empty())
    error = check_order("etcd.heartbeat_interval", "etcd.election_timeout", 5);
  return error;
}

}  // namespace

bool is_port_of_cluster(const Settings& settings, std::uint16_t port) {
  const gossip::Ports& p = settings.ports;
  const auto ports = {p.postgres,           p.patroni, p.etcd_client,
                      p.etcd_peer,          p.gossip,  settings.primary_port,
                      settings.replica_port};
  return std::ranges::count(ports, port) != 0;
}

Expected<Loaded, std::string> load_settings(const std::string& file,
                                            const Environment& environment) {
  Reader reader(file);
  auto error = reader.read_file();
  if (error.empty())
    error = reader.read_environment(environment);
  if (error.empty())
    error = reader.check_and_complete();
  if (!error.empty())
    return unexpected(printable(error));
  return reader.take();
}

std::vector<std::string> all_secrets(const Settings& settings) {
  std::vector<std::string> secrets = settings.secrets;
  secrets.push_back(settings.superuser_password);
  secrets.push_back(settings.replication_password);
  secrets.push_back(settings.user_password);
  return secrets;
}

}  // namespace fluxpg::daemon
