// Reads settings from the file and the environment, then checks the rules for several settings.
#include "supervisor/daemon/config/config.hpp"

#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <fstream>
#include <sstream>
#include <stdexcept>

#include "base/search.hpp"
#include "base/text.hpp"
#include "discovery/node_list.hpp"
#include "supervisor/daemon/config/advice.hpp"
#include "supervisor/daemon/config/config_table.hpp"
#include "supervisor/daemon/config/spelling.hpp"
#include "supervisor/daemon/config/variables.hpp"

namespace fluxpg::daemon {

namespace {

constexpr std::size_t kLargestFile = 1 << 20;
constexpr std::array kListKinds{Kind::kNetworks, Kind::kUrl, Kind::kNodes, Kind::kPlaces};

// Ends the reading at its first error. load_settings() returns the sentence.
[[noreturn]] void refuse_settings(const std::string& sentence) {
  throw std::invalid_argument(printable(sentence));
}

// The environment variable of a setting; the first one if there are two.
std::string first_env(const Row& row) {
  return cut_at(row.env, '|').first;
}

// nullptr: there is none.
const Row* row_named(const std::string& name) {
  const auto rows = table();
  return find_where(rows, [&](const Row& row) { return row.name == name; });
}

bool is_in_section(const Row& row, const std::string& section) {
  return std::string_view(row.name).starts_with(section + ".");
}

void require_password(const std::string& password, const char* name) {
  if (password.empty())
    refuse_settings(
        first_env(*row_named(name)) + " (or " + name +
        " in the configuration file) is missing: a password of printable characters is needed.");
}

// Causes that neither the parser's message nor an editor shows.
const char* invisible_fault(const std::string& yaml) {
  if (yaml.contains("\n\t"))
    return "; indent with spaces, not tabs";
  if (yaml.contains("\xC2\xA0"))
    return "; the file has a no-break space";
  return !yaml.contains('\n') && yaml.contains('\r') ? "; its lines end with CR alone" : "";
}

class Reader {
 public:
  explicit Reader(std::string file) : file_(std::move(file)) {}

  Loaded read(const Environment& environment) && {
    if (!file_.empty())
      read_file();
    read_environment(environment);
    complete();
    check_ports("ports");
    check_ports("host_ports");
    check_order("gossip.suspicion_min", "gossip.suspicion_max", 1);
    check_order("rules.call_deadline", "rules.void_after", 2);
    check_order("etcd.heartbeat_interval", "etcd.election_timeout", 5);
    return std::move(loaded_);
  }

 private:
  // The setting's name in its source, for messages.
  std::string given_as(const Row& row) const {
    const bool in_file =
        loaded_.sources.contains(row.name) && source_of(loaded_, row) != "environment";
    return row.env[0] == '\0' || in_file ? row.name : first_env(row);
  }

  [[noreturn]] void refuse(const Row& row, const std::string& text, const std::string& what) const {
    const bool may_have_secret = is_secret(row) || (row.kind == Kind::kUrl && text.contains('@'));
    const std::string shown = may_have_secret ? "" : " = \"" + text.substr(0, 80) + "\"";
    refuse_settings(given_as(row) + shown + " (" + source_of(loaded_, row) +
                    ") is not allowed: " + what + ".");
  }

  void take_value(const Row& row, const std::string& text, const std::string& source) {
    const std::string value = spelling::clean(row, text);
    if (value.empty())
      return;
    loaded_.sources[row.name] = source;
    if (set(loaded_.settings, row, value))
      return;
    if (row.kind == Kind::kNodes)
      refuse_settings(given_as(row) + " (" + source +
                      ") is not allowed: " + discovery::parse_nodes(value).error() + ".");
    const std::size_t line_end = value.find_first_of("\r\n");  // the next line may be a password
    if (line_end != std::string::npos && !is_secret(row))
      refuse(row, value.substr(0, line_end), "it has more than one line");
    const std::string cause = spelling::ambiguity(row, value);
    refuse(row, value, (cause.empty() ? "" : cause + "; ") + allowed(row));
  }

  void read_file() {
    const std::string subject = "The configuration file " + file_;
    std::ifstream in(file_, std::ios::binary);
    std::ostringstream content;
    if (!in || !(content << in.rdbuf()))
      refuse_settings(subject + " cannot be read, or is empty.");
    if (content.str().size() > kLargestFile)
      refuse_settings(subject + " is larger than 1 MB.");
    try {
      const YAML::Node root = YAML::Load(content.str());
      if (!root.IsNull() && !root.IsMap())
        refuse_settings(subject +
                        " is not allowed: it needs settings as \"name: value\", some in sections.");
      for (const auto& entry : root)
        read_entry(entry.first, entry.second, "");
    } catch (const YAML::Exception& e) {
      refuse_settings(file_ + ":" + std::to_string(e.mark.line + 1) +
                      " is not valid YAML: " + e.msg + invisible_fault(content.str()) + ".");
    }
  }

  void read_entry(const YAML::Node& key, const YAML::Node& value, const std::string& prefix) {
    const std::string line = file_ + ":" + std::to_string(key.Mark().line + 1);
    if (!key.IsScalar())
      refuse_settings("A key that is not a word (" + line + ") is not allowed.");
    const std::string name = prefix + lower_case(spelling::trimmed(key.Scalar()));
    const std::string subject = name + " (" + line + ")";
    const Row* row = row_named(name);
    const auto is_below = [&name](const Row& each) { return is_in_section(each, name); };
    const bool is_section = prefix.empty() && std::ranges::any_of(table(), is_below);
    if (row == nullptr && !is_section)
      refuse_settings(subject + " is not a setting: fluxpgd --reference lists them all.");
    if (loaded_.sources.contains(name))
      refuse_settings(subject + " is not allowed: it is already set at " + loaded_.sources[name] +
                      ".");
    if (value.IsNull())
      return;
    if (row == nullptr) {
      if (!value.IsMap())
        refuse_settings(subject + " is not allowed: it is a section and needs settings below it.");
      for (const auto& entry : value)
        read_entry(entry.first, entry.second, name + ".");
    } else if (value.IsScalar()) {
      take_value(*row, value.Scalar(), line);
    } else if (value.IsSequence() && contains(kListKinds, row->kind)) {
      std::string items;
      for (const auto& item : value)
        items += item.as<std::string>() + ",";
      take_value(*row, "[" + items + "]", line);
    } else {
      refuse_settings(subject +
                      " is not allowed: a single value is needed, not a list or a section.");
    }
  }

  void read_environment(const Environment& environment) {
    loaded_.settings.restores = !read_variable("RESTORE", environment).value_or("").empty();
    for (const Row& row : table()) {
      for (const std::string& name : words_of(row.env, "|")) {
        const auto value = read_variable(name, environment);
        if (!value)
          refuse_settings(value.error());
        if (value->empty())
          continue;
        take_value(row, *value, "environment");
        break;
      }
    }
  }

  // Adds the defaults that depend on other settings.
  void complete() {
    Settings& s = loaded_.settings;
    if (s.patroni_manage || s.secrets.empty())
      require_password(s.replication_password, "postgres.replication_password");
    if (s.superuser_password.empty() && (s.user.empty() || s.user == "postgres"))
      s.superuser_password = s.user_password;
    if (s.patroni_manage)
      require_password(s.superuser_password, "postgres.superuser_password");
    s.listing.from_nodes = !s.nodes.empty();
    if (loaded_.sources.contains("listing.absence_window"))
      s.listing.dead_absence_window = s.listing.absence_window;
    s.secret_is_password = s.secrets.empty();
    if (s.secrets.empty())
      s.secrets = {s.replication_password};
    if (s.postgres_bin_dir.empty())
      s.postgres_bin_dir = "/usr/lib/postgresql/" + std::to_string(s.postgres_major) + "/bin";
    for (const PublishedPort& port : kPublishedPorts) {
      if (s.host_ports.*port.field == 0)
        s.host_ports.*port.field = s.ports.*port.field;
    }
  }

  // No two of the section's ports may be the same.
  void check_ports(const std::string& section) const {
    std::map<std::string, const Row*> seen;
    for (const Row& row : table()) {
      if (!is_in_section(row, section))
        continue;
      const auto [other, fresh] = seen.try_emplace(get(loaded_.settings, row), &row);
      if (fresh)
        continue;
      // The message names the setting that was set, not a default.
      const bool given = loaded_.sources.contains(row.name);
      const Row& blamed = given ? row : *other->second;
      const Row& holder = given ? *other->second : row;
      refuse(blamed, other->first, given_as(holder) + " has that port already");
    }
  }

  void check_order(const char* smaller, const char* larger, std::int64_t factor) const {
    const std::string low = get(loaded_.settings, *row_named(smaller));
    const std::string high = get(loaded_.settings, *row_named(larger));
    const std::string times = factor == 1 ? "" : std::to_string(factor) + " times ";
    if (*spelling::duration(high) < *spelling::duration(low) * factor)
      refuse(*row_named(larger), high,
             "at least " + times + smaller + " is needed, which is " + low);
  }

  std::string file_;
  Loaded loaded_;
};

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
  try {
    return Reader(file).read(environment);
  } catch (const std::invalid_argument& refusal) {
    return unexpected(refusal.what());
  }
}

std::string source_of(const Loaded& loaded, const Row& row) {
  const auto source = loaded.sources.find(row.name);
  return source == loaded.sources.end() ? "default" : source->second;
}

std::vector<std::string> all_secrets(const Settings& settings) {
  std::vector<std::string> secrets = settings.secrets;
  secrets.push_back(settings.superuser_password);
  secrets.push_back(settings.replication_password);
  secrets.push_back(settings.user_password);
  return secrets;
}

}  // namespace fluxpg::daemon
