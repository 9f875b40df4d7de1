// Scripts and dashboards find every JSON field, event and metric that the last release printed.
#include <map>
#include <nlohmann/json.hpp>
#include <regex>
#include <set>
#include <sstream>

#include "supervisor/daemon/output/events/journal.hpp"
#include "supervisor/daemon/output/metrics/gauges.hpp"
#include "supervisor/daemon/output/status/timeline.hpp"
#include "tests/compatibility/samples.hpp"
#include "tests/support/paths.hpp"
#include "tests/unit/supervisor/daemon/output/status/snapshots.hpp"

namespace fluxpg::compatibility {
namespace {

using nlohmann::json;
using Names = std::set<std::string>;

constexpr const char* kLastRelease = "49ea0e7e";

// The changelog names the second names of counters, which are gone.
std::vector<Sample> without_second_names(std::vector<Sample> samples) {
  const std::regex line(R"(.*("discovery\.|"gossip\.|fluxpg_(discovery|gossip)_total).*\n)");
  for (Sample& sample : samples) sample.text = std::regex_replace(sample.text, line, "");
  return samples;
}

std::map<std::string, std::uint64_t> counters_of_last_release() {
  for (const Sample& sample : without_second_names(samples_of("json"))) {
    if (sample.commit == kLastRelease && sample.name == "status-running") return json::parse(sample.text).at("counters");
  }
  ADD_FAILURE() << "no status of " << kLastRelease;
  return {};
}

// A status in which every optional part exists.
supervisor::NodeStatus full_status() {
  supervisor::NodeStatus s = report::degraded();
  s.open_decision = report::signed_removal();
  s.history = {report::signed_removal()};
  s.volumes = {{"/var/lib/etcd", 1, 2}};
  s.counters = counters_of_last_release();
  s.writable = true;
  s.postgres_major = 17;
  s.system_id = "7000000000000000001";
  s.backups = "a sentence";
  for (const char* figure :
       {"problems", "newest", "bytes", "verified", "interval", "wal_waiting", "age", "at_risk", "intact", "oldest", "timeline"})
    s.backup_figures[figure] = 1;
  s.warn("disk-low", "node-1", "a sentence");
  s.replaced.parts = {{"notice", 1}};
  for (supervisor::MemberRow& member : s.members) {
    member.vitals = {.lag_bytes = 0, .lag_seconds = 0, .ports = {{"5433", true}, {"5434", true}, {"6432", true}}};
    member.round_trip_ms = 1;
  }
  s.loss = supervisor::MajorityLoss{};
  s.loss->lost = {{{2}, s.self, "node-2", "198.18.0.12", "a minute", discovery::Presence::kListed, "it is listed"}};
  s.loss->survivors = {{s.self, "node-1", "198.18.0.11", true, s.cluster, supervisor::EtcdCopy::kOfVoter, gossip::DataState::kHasEtcd, 9, 2,
                        supervisor::PostgresPlace{}}};
  return s;
}

// Adds each field, and its type unless it is null: ".members[].name" and ".members[].name: string".
void add_fields(const json& value, const std::string& path, Names& fields) {
  fields.insert(path);
  if (!value.is_null()) fields.insert(path + ": " + value.type_name());
  if (!value.is_structured()) return;
  for (const auto& item : value.items()) add_fields(item.value(), path + (value.is_array() ? "[]" : "." + item.key()), fields);
}

TEST(Compatibility, JsonFieldsKeepNameAndType) {
  const supervisor::NodeStatus s = full_status();
  const std::map<std::string, std::string> today = {
      {"status", report::status_json(s)},          {"members", report::members_json(s)},
      {"matrix", report::matrix_json(s)},          {"decisions", report::decisions_json(s)},
      {"recover", report::recover_json(s, "why")}, {"explain", report::explain_json(report::signed_removal(), report::kVerifier)}};
  for (const Sample& sample : without_second_names(samples_of("json"))) {
    json old = json::parse(sample.text);
    if (sample.name != "status-running") old.erase("counters");  // a golden file has counters that its test made up
    Names before, now;
    add_fields(old, "", before);
    add_fields(json::parse(today.at(sample.first_word())), "", now);
    for (const std::string& field : before) EXPECT_TRUE(now.contains(field)) << sample.path << " has " << field;
  }
}

// Each metric with its type and with each label. The values of labels count, unless they depend on the cluster.
Names metric_names(const std::string& text) {
  Names names;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("# TYPE")) names.insert(line);
    const std::size_t open = line.find('{');
    if (line.starts_with('#') || open == std::string::npos) continue;
    std::istringstream labels(line.substr(open + 1, line.rfind('}') - open - 1));
    for (std::string label; std::getline(labels, label, ',');) {
      const std::string name = label.substr(0, label.find('='));
      names.insert(line.substr(0, open) + " " + (name == "kind" || name == "rule" || name == "outcome" ? label : name));
    }
  }
  return names;
}

TEST(Compatibility, MetricsKeepNameTypeAndLabels) {
  using namespace daemon::metrics;
  Readings readings = backup_readings(full_status());
  for (const Readings& part : {postgres_readings({std::vector<std::string>(8, "0")}), pool_readings({}, {{"0", "0", "0", "0"}})})
    readings.insert(readings.end(), part.begin(), part.end());
  const Names now = metric_names(report::metrics(full_status(), readings));
  for (const Sample& sample : without_second_names(samples_of("metrics"))) {
    const Names before = metric_names(sample.text);
    EXPECT_TRUE(before.contains("# TYPE fluxpg_health gauge")) << sample.path;
    for (const std::string& name : before) EXPECT_TRUE(now.contains(name)) << sample.path << " has " << name;
  }
}

// The reports print whichever counters they get, so the tests above miss a rename where the counting happens. tests/update
// compares running daemons.
TEST(Compatibility, DaemonStillNamesEachCounterAndEvent) {
  std::string code;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(in_repository("supervisor"))) {
    const std::filesystem::path& path = entry.path();
    if (path.string().ends_with("pp") && path.parent_path().filename() != "report") code += daemon::read_file(path).value();
  }
  const auto says = [&code](const std::string& text) { return code.find('"' + text + '"') != std::string::npos; };
  auto named = counters_of_last_release();
  std::erase_if(named, [&says](const auto& each) { return !says(each.first) && !says(each.first.substr(0, each.first.find('.')) + "."); });
  EXPECT_EQ(named, counters_of_last_release());
  for (const Sample& sample : samples_of("events")) {
    const json printed = json::parse(sample.text);
    for (const json& event : printed.at("events")) {
      EXPECT_TRUE(says(event.at("kind"))) << event;
      for (const auto& detail : event.at("details").items()) EXPECT_TRUE(says(detail.key())) << event;
    }
  }
}

TEST(Compatibility, JournalsOpenAndPrintAsBefore) {
  daemon::timeline::Timeline merged;
  for (const Sample& sample : samples_of("journal")) {
    daemon::events::Journal journal;
    journal.load(sample.text);
    EXPECT_EQ(journal.stored(), sample.text) << sample.path;
    ASSERT_TRUE(merged.take({0, daemon::timeline::reply_head(sample.commit, "1", 0) + journal.lines_since(0)}, 0));
  }
  Names now;
  add_fields(json::parse(merged.json()), "", now);
  for (const Sample& sample : samples_of("events")) {
    Names before;
    add_fields(json::parse(sample.text), "", before);
    for (const std::string& field : before) EXPECT_TRUE(now.contains(field)) << sample.path << " has " << field;
  }
}

}  // namespace
}  // namespace fluxpg::compatibility
