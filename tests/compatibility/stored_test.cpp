// Today's code reads what any release has saved and what the last one sends, and writes it again without a loss.
#include <map>
#include <nlohmann/json.hpp>
#include <regex>

#include "gossip/net/keys.hpp"
#include "gossip/wire/codec.hpp"
#include "supervisor/core/record/patroni_cluster.hpp"
#include "supervisor/core/record/patroni_config.hpp"
#include "supervisor/daemon/config/config.hpp"
#include "supervisor/daemon/os/state_file.hpp"
#include "supervisor/daemon/output/report/certificate.hpp"
#include "tests/compatibility/samples.hpp"
#include "tests/unit/gossip/wire/samples.hpp"
#include "tests/unit/supervisor/daemon/os/scratch.hpp"

namespace fluxpg::compatibility {
namespace {

using nlohmann::json;

void expect_only_additions(const json& old, const json& now) {
  for (const json& change : json::diff(old, now)) EXPECT_EQ(change.at("op"), "add") << change.at("path");
}

void expect_converted_from_format_1(const json& old, const json& now) {
  const json& life = now.at("life");
  EXPECT_EQ(now.at("incarnation_limit"), old.at("incarnation_limit"));
  EXPECT_EQ(now.at("peers"), old.value("peers", json::array()));
  expect_only_additions(old.at("promised"), life.value("plan", json()));
  if (life.at("state") != "member") return;
  EXPECT_EQ(life.at("member"), old.at("member"));
  EXPECT_EQ(life.at("memory").at("cluster"), old.at("cluster"));
  expect_only_additions(old.value("voters", json::array()), life.at("memory").at("voters"));
}

TEST(Compatibility, StateFilesKeepTheirContent) {
  for (const Sample& sample : samples_of("state")) {
    SCOPED_TRACE(sample.path);
    const json old = json::parse(sample.text);
    const auto state = daemon::load_state(sample.path, old.at("app"));
    ASSERT_TRUE(state) << state.error();
    EXPECT_EQ(supervisor::to_text(state->life), sample.first_word());
    const json now = json::parse(daemon::state_to_json(*state));
    if (old.at("format") == 1) {
      expect_converted_from_format_1(old, now);
    } else {
      expect_only_additions(old, now);
    }
  }
}

TEST(Compatibility, EverySettingIsStillAccepted) {
  const test::Scratch scratch;
  for (const Sample& sample : samples_of("settings")) {
    std::string text = sample.text;
    while (text.find("***") != std::string::npos) text.replace(text.find("***"), 3, "in-place-of-a-hidden-secret");
    text = std::regex_replace(text, std::regex(" *(primary_rest|backup_status_file):.*\n"), "");  // as the changelog says
    scratch.write("fluxpg.yml", text);
    const auto loaded = daemon::load_settings(scratch / "fluxpg.yml", [](const std::string&) { return std::nullopt; });
    ASSERT_TRUE(loaded) << sample.path << ": " << loaded.error();
    EXPECT_EQ(loaded->settings.app, "shop");
  }
}

std::vector<Sample> frames() {
  std::vector<Sample> found = samples_of("gossip");
  for (Sample& sample : found) {
    std::vector<std::uint8_t> bytes(sample.text.size() / 2);
    EXPECT_TRUE(unhex(sample.text.substr(0, 2 * bytes.size()), bytes.data(), bytes.size())) << sample.path;
    sample.text.assign(bytes.begin(), bytes.end());
  }
  return found;
}

TEST(Compatibility, GossipKeepsEveryFieldInPlace) {
  const auto fixed = wire::test::fixed_messages();
  const std::map<std::string, gossip::Message> meant(fixed.begin(), fixed.end());
  for (const Sample& frame : frames()) {
    SCOPED_TRACE(frame.path);
    const auto message = wire::decode(frame.text);
    ASSERT_TRUE(message) << to_text(message.error());
    for (const gossip::Message& one : {*message, meant.at(frame.name)})
      expect_only_additions(json::from_msgpack(frame.text), json::from_msgpack(wire::encode(one)));
  }
}

// The values of all keys under /fluxpg/APP/ whose names begin so.
std::vector<std::string> etcd_values(const std::string& name) {
  std::vector<std::string> found;
  for (const Sample& sample : samples_of("etcd")) {
    const json values = json::parse(sample.text);
    for (const auto& pair : values.items()) {
      if (pair.key().starts_with("/fluxpg/shop/" + name)) found.push_back(pair.value());
    }
  }
  EXPECT_FALSE(found.empty()) << name;
  return found;
}

template <class Value, class Read>
void expect_kept(const std::string& name, Read read) {
  for (const std::string& text : etcd_values(name)) {
    SCOPED_TRACE(name + ": " + text);
    const Expected<Value, std::string> value = read(text);
    ASSERT_TRUE(value) << value.error();
    expect_only_additions(json::parse(text), json::parse(record::to_json(*value)));
  }
}

TEST(Compatibility, EtcdValuesKeepTheirContent) {
  expect_kept<record::Record>("record", record::record_from_json);
  expect_kept<record::Record>("history/", record::record_from_json);
  expect_kept<record::RemoverKey>("remover", record::remover_from_json);
  expect_kept<record::Binding>("nodes/", record::binding_from_json);
  expect_kept<record::Founded>("founded", record::founded_from_json);
  expect_kept<record::SetupProgress>("setup", record::setup_from_json);
  expect_kept<record::RecoveryNotice>("superseded/", record::superseded_from_json);
  expect_kept<record::Promise>("promises/", record::promise_from_json);
  expect_kept<record::ReplacedPrimary>("replaced", record::replaced_from_json);
}

TEST(Compatibility, StoredSignaturesAreStillValid) {
  const test::Scratch scratch;
  const auto verifier = net::load_or_create_identity(scratch / "identity").value();
  int removals = 0;
  for (const std::string& text : etcd_values("history/")) {
    const record::Record decision = record::record_from_json(text).value();
    if (decision.change.kind != record::Kind::kRemove) continue;
    ++removals;
    EXPECT_TRUE(report::check(decision, *verifier).valid) << text;
  }
  EXPECT_GT(removals, 0);
  for (const std::string& text : etcd_values("superseded/")) {
    const record::RecoveryNotice notice = record::superseded_from_json(text).value();
    EXPECT_TRUE(verifier->verify(notice.node, signed_bytes(notice), notice.signature)) << text;
  }
}

// fluxpg must not take the defaults of a release for an operator's choice.
TEST(Compatibility, PatronisStoredDefaultsAreStillManaged) {
  for (const Sample& sample : samples_of("etcd")) {
    SCOPED_TRACE(sample.path);
    const json values = json::parse(sample.text);
    record::WantedPatroniConfig wish;
    wish.nodes = 5;
    const auto update = update_patroni_config(values.value("/service/shop/config", ""), values.value("/fluxpg/shop/patroni", ""), wish);
    ASSERT_TRUE(update);
    const json config = json::parse(update->config);
    EXPECT_EQ(config.at("synchronous_mode"), "quorum");
    EXPECT_EQ(config.at("synchronous_node_count"), 2);
    EXPECT_EQ(config.at("maximum_lag_on_failover"), record::maximum_lag_on_failover(true));
  }
}

}  // namespace
}  // namespace fluxpg::compatibility
