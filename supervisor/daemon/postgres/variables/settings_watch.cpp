#include "supervisor/daemon/postgres/variables/settings_watch.hpp"

#include <fluxpg/contract.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "supervisor/core/record/patroni_config.hpp"
#include "supervisor/daemon/postgres/patroni_client.hpp"

namespace fluxpg::daemon::variables {

namespace {

constexpr Duration kWatchEvery = seconds(15);
constexpr Duration kWatchWhileChanging = seconds(3);
constexpr Duration kSettlesWithin = seconds(30);
constexpr Duration kAllNoticeWithin = seconds(10);  // two loops of Patroni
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

}  // namespace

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

SettingsWatch::SettingsWatch(const Surroundings& surroundings)
    : around_(surroundings),
      session_(surroundings.context),
      moved_task_(surroundings.context.timers),
      wanted_(postgres_settings(surroundings.context.settings.postgres_settings)
                  .value_or(PostgresSettings{})) {
  const auto before = words_of(read_file(names_path(around_.context.settings)).value_or(""), "\n");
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
  const Done written = write_atomically(names_path(around_.context.settings), text, 0600);
  if (!written)
    around_.context.log.write(Level::kWarning, written.error());
}

void SettingsWatch::look(const Census& census, const supervisor::NodeStatus& status) {
  is_large_ = record::outgrows_patronis_limits(status.instances);
  const TimePoint now = around_.context.now().boot;
  if (now >= next_moved_) {
    next_moved_ = now + kWatchWhileChanging;
    const std::string copy = around_.context.settings.postgres_data_dir + "/patroni.dynamic.json";
    moved_task_.run([copy] { return moved_settings(read_file(copy).value_or("")); },
                    [this](const std::set<std::string>& names) { moved_ = names; });
  }
  if (names_.empty() && moved_.empty() && pending_.empty() && !is_large_)
    return;
  const bool agreed =
      census.agreed(kSettings) && census.self.serves() && !status.has("settings-refused");
  settled_ = agreed_.holds_for(agreed, now, kSettlesWithin);
  if (restart_due_.holds_for(agreed && census.self.is_primary() && !pending_.empty(), now,
                             kAllNoticeWithin))
    around_.context.feed(supervisor::WorkWanted{supervisor::Work::kRestart});
  if (!agreed || now < next_read_ || session_.busy())
    return;
  next_read_ = now + (settled_ && pending_.empty() ? kWatchEvery : kWatchWhileChanging);
  read();
}

void SettingsWatch::read() {
  session_.run({kInFiles}, [this](const SqlResult& rows) {
    if (!rows)
      return;
    PatroniClient(around_.context)
        .ask_overview(seconds(3),
                      [this, in_files = *rows](const std::optional<PatroniOverview>& overview) {
                        if (overview)
                          take(in_files, overview->pending_restarts);
                      });
  });
}

void SettingsWatch::take(const SqlRows& in_files, const std::set<std::string>& pending_restarts) {
  overridden_ = overridden(wanted_, in_files);
  pending_.clear();
  // An operator who changes a setting by hand also chooses the time of the restart.
  for (const std::string& name : pending_restarts) {
    const bool is_ours = names_.contains(name) || moved_.contains(name) ||
                         (is_large_ && is_raised_limit(name, in_files));
    if (is_ours && !overridden_.contains(name))
      pending_ += (pending_.empty() ? "" : ", ") + name;
  }
  if (pending_.empty())
    around_.context.feed(
        supervisor::WorkWanted{.work = supervisor::Work::kRestart, .is_over = true});
  if (settled_ && pending_.empty())
    keep_names({});
}

void SettingsWatch::describe(supervisor::NodeStatus& status) const {
  if (!pending_.empty())
    status.warn("restart-pending", "",
                "the change of " + pending_ + " waits for a rolling restart.");
  if (!settled_)
    return;
  for (const std::string& name : overridden_)
    status.warn("setting-overridden", status.self_name,
                name +
                    " of POSTGRES_SETTINGS is not in effect: Patroni keeps another value, from "
                    "patronictl edit-config or because the cluster needs it.");
}

}  // namespace fluxpg::daemon::variables
