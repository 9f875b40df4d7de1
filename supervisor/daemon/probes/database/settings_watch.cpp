#include "supervisor/daemon/probes/database/settings_watch.hpp"

#include <fluxpg/contract.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "supervisor/core/record/patroni_config.hpp"
#include "supervisor/daemon/clients/database_setup.hpp"
#include "supervisor/daemon/clients/patroni_client.hpp"
#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/os/volume/majors.hpp"

namespace fluxpg::daemon::variables {

namespace {

// Each look would otherwise log the optional files that are missing.
constexpr const char* kInFiles =
    "SET LOCAL log_min_messages = fatal; "
    "SELECT DISTINCT ON (1) lower(name), setting FROM pg_file_settings WHERE "
    "sourcefile !~ '/full-disk.conf$' "
    "ORDER BY 1, seqno DESC";

std::string names_path(const Settings& settings) {
  return settings.data_dir + "/settings-names";
}

bool is_raised_limit(const std::string& name, const SqlRows& in_files) {
  const auto is_ample = [&name](const auto& row) {
    return row[0] == name && row[1] == record::kAmpleReplication;
  };
  return std::ranges::count(record::kReplicationLimits, name) != 0 &&
         std::ranges::any_of(in_files, is_ample);
}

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

std::set<std::string> overridden(const PostgresSettings& wanted, const SqlRows& in_files) {
  std::set<std::string> result;
  for (const auto& setting : wanted) {
    if (setting.first == "ssl_cert_file" || setting.first == "ssl_key_file")
      continue;  // see own_certificate.cpp
    const auto row =
        std::ranges::find_if(in_files, [&](const auto& each) { return each[0] == setting.first; });
    if (row == in_files.end() || (*row)[1] != setting.second)
      result.insert(setting.first);
  }
  return result;
}

std::set<std::string> moved_settings(const std::string& patroni_config) {
  using Json = nlohmann::json;
  const Json config = Json::parse(patroni_config, nullptr, false);
  std::set<std::string> names;
  if (!config.contains(FLUXPG_MOVED_SETTINGS))
    return names;
  for (const auto& [name, value] : config[FLUXPG_MOVED_SETTINGS].items()) {
    const auto place = Json::json_pointer("/postgresql/parameters") / name;
    if (config.contains(place) && config[place] == value)
      names.insert(name);
  }
  return names;
}

SettingsWatch::SettingsWatch(const Context& context)
    : context_(context),
      session_(context),
      moved_task_(context.timers),
      wanted_(postgres_settings(context.settings.postgres_settings).value_or(PostgresSettings{})) {
  const auto before = words_of(read_file(names_path(context_.settings)).value_or(""), "\n");
  names_.insert(before.begin(), before.end());
  keep_names(names_);
}

void SettingsWatch::keep_names(const std::set<std::string>& names) {
  std::set<std::string> all = names;
  for (const auto& [name, value] : wanted_)
    all.insert(name);
  if (all == names_)
    return;
  names_ = std::move(all);
  std::string text;
  for (const std::string& name : names_)
    text += name + "\n";
  const Done written = write_atomically(names_path(context_.settings), text, 0600);
  if (!written)
    context_.log.write(Level::kWarning, written.error());
}

void SettingsWatch::read(const supervisor::ReadSettings& order) {
  const std::string copy = context_.settings.postgres_data_dir + "/patroni.dynamic.json";
  moved_task_.run([copy] { return moved_settings(read_file(copy).value_or("")); },
                  [this, order](const std::set<std::string>& names) {
                    moved_ = names;
                    ask_servers(order);
                  });
}

void SettingsWatch::ask_servers(const supervisor::ReadSettings& order) {
  const bool has_any = !names_.empty() || !moved_.empty() || has_pending_ || order.is_large;
  if (!has_any || session_.busy())
    return;
  session_.run({kInFiles}, [this, order](const SqlResult& rows) {
    if (!rows)
      return;
    PatroniClient(context_).ask_pending_restarts(
        [this, order, in_files = *rows](const auto& pending) {
          if (pending)
            take(order, in_files, *pending);
        });
  });
}

void SettingsWatch::take(const supervisor::ReadSettings& order, const SqlRows& in_files,
                         const std::set<std::string>& pending_restarts) {
  supervisor::SettingsSeen seen{overridden(wanted_, in_files)};
  // An operator who changes a setting by hand also chooses the time of the restart.
  for (const std::string& name : pending_restarts) {
    const bool is_ours = names_.contains(name) || moved_.contains(name) ||
                         (order.is_large && is_raised_limit(name, in_files));
    if (is_ours && !seen.overridden.contains(name))
      seen.pending.push_back(name);
  }
  has_pending_ = !seen.pending.empty();
  if (order.has_settled && !has_pending_)
    keep_names({});
  context_.feed(std::move(seen));
}

}  // namespace fluxpg::daemon::variables
