#include "supervisor/daemon/postgres/settings_watch.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "supervisor/daemon/config/spelling.hpp"
#include "supervisor/daemon/postgres/patroni_answer.hpp"

namespace fluxpg::runtime::variables {

namespace {

constexpr Duration kWatchEvery = seconds(15);
constexpr Duration kWatchWhileChanging = seconds(3);
constexpr Duration kSettlesWithin = seconds(30);
constexpr Duration kAllNoticeWithin = seconds(10);  // two loops of Patroni
constexpr int kMostRestarts = 3;
// Each look would otherwise log the optional files that are missing.
constexpr const char* kInFiles =
    "SET log_min_messages = fatal; "
    "SELECT DISTINCT ON (1) lower(name), setting, sourcefile FROM pg_file_settings ORDER BY 1, seqno DESC";

std::string names_path(const Settings& settings) { return settings.data_dir + "/settings-names"; }

}  // namespace

std::map<std::string, std::string> overridden(const PostgresSettings& wanted, const SqlRows& in_files) {
  std::map<std::string, std::string> result;
  for (const auto& setting : wanted) {
    const auto row = std::ranges::find_if(in_files, [&](const auto& each) { return each[0] == setting.first; });
    if (row != in_files.end() && (*row)[1] == setting.second) continue;
    result[setting.first] = row != in_files.end() && (*row)[2].ends_with("postgresql.auto.conf")
                                ? "ALTER SYSTEM has set it on this node. Run ALTER SYSTEM RESET " + setting.first
                                : "Patroni keeps another value, from patronictl edit-config or because the cluster needs it";
  }
  return result;
}

std::set<std::string> pending_restarts(const std::string& cluster) {
  const auto json = nlohmann::json::parse(cluster, nullptr, false);
  std::set<std::string> names;
  if (!json.contains("members")) return names;
  for (const auto& member : json.at("members")) {
    if (!member.contains("pending_restart_reason")) continue;
    for (const auto& reason : member.at("pending_restart_reason").items()) names.insert(spelling::lower(reason.key()));
  }
  return names;
}

SettingsWatch::SettingsWatch(const Surroundings& surroundings)
    : around_(surroundings),
      session_(surroundings.context, own_postgres(surroundings.context.settings)),
      wanted_(postgres_settings(surroundings.context.settings.postgres_settings).value_or(PostgresSettings{})) {
  const auto before = spelling::words(read_file(names_path(around_.context.settings)).value_or(""), "\n");
  names_.insert(before.begin(), before.end());
  keep_names(names_);
}

void SettingsWatch::keep_names(const std::set<std::string>& names) {
  std::set<std::string> all = names;
  for (const auto& [name, value] : wanted_) all.insert(name);
  if (all == names_) return;
  names_ = std::move(all);
  std::string text;
  for (const std::string& name : names_) text += name + "\n";
  const Done written = write_atomically(names_path(around_.context.settings), text, 0600);
  if (!written) around_.context.log.write(Level::kWarning, written.error());
}

void SettingsWatch::look(const Census& census, const supervisor::NodeStatus& status) {
  if (names_.empty()) return;
  const TimePoint now = around_.context.now().boot;
  const bool agreed = census.agreed(kSettings) && census.self.serves() && !status.has("settings-refused");
  settled_ = agreed_.holds_for(agreed, now, kSettlesWithin);
  if (restarting_) follow_restart("--progress");
  if (restart_due_.holds_for(agreed && census.self.is_primary() && !pending_.empty() && !restarting_, now, kAllNoticeWithin)) restart();
  if (!agreed || now < next_read_ || session_.busy()) return;
  next_read_ = now + (settled_ && pending_.empty() ? kWatchEvery : kWatchWhileChanging);
  read();
}

void SettingsWatch::read() {
  session_.run({kInFiles}, [this](const SqlResult& rows) {
    session_.close();
    if (!rows) return;
    const Context& context = around_.context;
    context.http.start(ask_own_patroni(context.settings, "/cluster", seconds(3)), [this, in_files = *rows](const http::Result& result) {
      if (result && result->status == 200) take(in_files, result->body);
    });
  });
}

void SettingsWatch::take(const SqlRows& in_files, const std::string& cluster) {
  overridden_ = overridden(wanted_, in_files);
  pending_.clear();
  // An operator who changes a setting by hand also chooses the time of the restart.
  for (const std::string& name : pending_restarts(cluster)) {
    if (names_.contains(name) && !overridden_.contains(name)) pending_ += (pending_.empty() ? "" : ", ") + name;
  }
  if (settled_ && pending_.empty()) keep_names({});
}

void SettingsWatch::restart() {
  restart_due_ = {};
  if (restarts_ == kMostRestarts) {
    refusal_ = std::to_string(kMostRestarts) + " attempts have not helped. Try fluxpgctl restart";
    return;
  }
  around_.context.log.write(Level::kInfo, "PostgreSQL restarts on one node after the other, to apply " + pending_ + ".");
  follow_restart("--pending");
}

void SettingsWatch::follow_restart(const std::string& argument) {
  const StatusReply reply = around_.ask({"restart", {argument}}).value_or(StatusReply{1, "run patronictl restart --pending"});
  // Waiting for a node that is not ready costs the application nothing, so it may go on for ever.
  if (restarting_ && reply.exit != kUnderWay && reply.body.find("did not begin") == std::string::npos) ++restarts_;
  restarting_ = reply.exit == kUnderWay;
  if (!restarting_) refusal_ = reply.exit == 0 ? "" : spelling::trimmed(reply.body);
}

void SettingsWatch::describe(supervisor::NodeStatus& status) const {
  if (!pending_.empty())
    status.warn("restart-pending", "",
                "the change of " + pending_ + " waits for a rolling restart" + (refusal_.empty() ? "." : ": " + refusal_));
  if (!settled_) return;
  for (const auto& [name, reason] : overridden_)
    status.warn("setting-overridden", status.self_name,
                std::string(name).append(" of POSTGRES_SETTINGS is not in effect: ").append(reason).append("."));
}

}  // namespace fluxpg::runtime::variables
