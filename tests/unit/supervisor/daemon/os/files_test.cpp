#include "supervisor/daemon/os/files.hpp"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <nlohmann/json.hpp>

#include "supervisor/daemon/os/log.hpp"
#include "supervisor/daemon/os/state_file.hpp"
#include "tests/unit/supervisor/daemon/os/scratch.hpp"

namespace fluxpg::daemon {
namespace {

using supervisor::NodeState;

NodeState example() {
  NodeState state;
  state.app = "orders";
  state.incarnation_limit = {1'000'000};
  NodeId node;
  node.bytes.fill(7);
  state.abandoned_token = "an earlier token";
  state.recovered_from = {0xdef};
  state.clones_postgres = state.must_compare_wal = state.has_met_database = true;
  state.has_resigned = state.has_untold_loss = true;
  state.absence = supervisor::Absence::kWasUnlisted;
  state.complete_until_ms = 1'795'430'550'000;
  state.leave = supervisor::LeaveState{supervisor::LeaveState::Stage::kConsents, 1'795'430'560'000};
  return state;
}

// One of each state, with all that it may hold.
std::vector<supervisor::LifeCycle> lives() {
  namespace life = supervisor::life;
  NodeId node;
  node.bytes.fill(7);
  const verdict::FoundingPlan plan{
      3, node, "token", 3, {{node, "node-1", "https://n-07:2380"}}, verdict::DatabaseCopy{"7412345678901234567", node, 3, 0x1a2b3c4d58}};
  const supervisor::ClusterMemory memory{{0xfffffffffffffff1},
                                         {{{42}, node, "node-1", "198.18.0.11", 0}, {{43}, {}, "node-2", "", 1'800'000'000'000, true}},
                                         {{{44}, node, "node-3", true}, {{45}, {}, ""}},
                                         {0xabc}};
  const supervisor::RestoreOrder order{{{1}, {2}, "t", {42}, node, {{{42}, node, "node-1"}}, {"198.18.0.12"}, 7, {}}, "token", true};
  const life::Member member{memory, {42}, plan};
  return {life::Unattached{{0xabc}},      life::Promised{plan},       life::Bootstrapping{plan},
          life::Abandoning{plan},         life::Member{memory, {42}}, life::Evicted{memory},
          life::Restoring{member, order}, life::Restored{order},      member};
}

std::string refusal(const std::string& text) {
  const auto state = state_from_json(text, "/d/state.json", "orders");
  return state ? "accepted" : state.error();
}

TEST(StateFile, SurvivesRoundTrip) {
  const test::Scratch scratch;
  for (const supervisor::LifeCycle& life : lives()) {
    NodeState state = example();
    state.life = life;
    ASSERT_TRUE(save_state(scratch / "state.json", state));
    const auto back = load_state(scratch / "state.json", "orders");
    ASSERT_TRUE(back) << back.error();
    EXPECT_EQ(*back, state) << supervisor::to_text(life);
  }
  struct stat seen {};
  ASSERT_EQ(::stat((scratch / "state.json").c_str(), &seen), 0);
  EXPECT_EQ(seen.st_mode & 0777, 0600u);
}

TEST(StateFile, MissingFileMeansNewNode) {
  const test::Scratch scratch;
  const auto state = load_state(scratch / "state.json", "orders");
  ASSERT_TRUE(state) << state.error();
  NodeState fresh;
  fresh.app = "orders";
  EXPECT_EQ(*state, fresh);
}

TEST(StateFile, DamagedFileIsRefusedAndStays) {
  const std::string whole = state_to_json(example());
  const std::string start = "/d/state.json has the saved state of this node and ";
  const std::string end = ". It is not changed, and fluxpgd does not start.";
  EXPECT_EQ(refusal(whole.substr(0, whole.size() / 2)), start + "is not complete JSON" + end);
  EXPECT_EQ(refusal(""), start + "is not complete JSON" + end);
  EXPECT_NE(refusal("{}").find("cannot be understood"), std::string::npos);
  EXPECT_NE(refusal("[1]").find("cannot be understood"), std::string::npos);
  std::string newer = whole;
  newer.replace(newer.find("\"format\": 2"), 11, "\"format\": 3");
  EXPECT_EQ(refusal(newer), start + "was written by a newer fluxpg (format 3, known: 2)" + end);
  std::string bad_id = whole;
  bad_id.replace(bad_id.find("\"def\""), 5, "\"zz\"");
  EXPECT_EQ(refusal(bad_id), start + "cannot be understood (an etcd id is not hex)" + end);

  std::string bad_stage = whole;
  bad_stage.replace(bad_stage.find("\"consents\""), 10, "\"maybe\"");
  EXPECT_EQ(refusal(bad_stage), start + "cannot be understood (the stage of a leave is unknown)" + end);

  const test::Scratch scratch;
  scratch.write("state.json", "{\"format\"");
  ASSERT_FALSE(load_state(scratch / "state.json", "orders"));
  EXPECT_EQ(scratch.read("state.json"), "{\"format\"");
}

// What the version before wrote, after a node had created a cluster with two others.
constexpr const char* kFormat1 = R"({"format": 1, "app": "orders", "incarnation_limit": 1000000, "started_token": "token",
  "given_up_token": "", "chosen": true, "cluster": "abc", "member": "2a", "outlived": "0", "recovery": null, "learners": [],
  "peers": [{"node": "0707070707070707070707070707070707070707070707070707070707070707", "address": "198.18.0.12", "gossip_port": 7946}],
  "voters": [{"member": "2a", "node": "0707070707070707070707070707070707070707070707070707070707070707", "name": "node-1",
              "address": "198.18.0.11", "silent_since_ms": 0}],
  "promised": {"round": 3, "proposer": "0707070707070707070707070707070707070707070707070707070707070707", "token": "token", "counted": 3,
               "founders": [], "database": null}})";

TEST(StateFile, Format1IsConverted) {
  const auto state = state_from_json(kFormat1, "/d/state.json", "orders");
  ASSERT_TRUE(state) << state.error();
  const auto* member = state->as<supervisor::life::Member>();
  ASSERT_NE(member, nullptr) << supervisor::to_text(state->life);
  EXPECT_EQ(member->id, MemberId{0x2a});
  EXPECT_EQ(member->memory.cluster, ClusterId{0xabc});
  ASSERT_EQ(member->memory.voters.size(), 1u);
  EXPECT_EQ(member->memory.voters[0].name, "node-1");
  ASSERT_TRUE(member->plan);
  EXPECT_EQ(member->plan->round, 3u);
  ASSERT_EQ(state->peers.size(), 1u);
  EXPECT_FALSE(state->leave);
}

TEST(StateFile, EachStateOfFormat1IsConverted) {
  const auto life_after = [](const nlohmann::json& changes) {
    nlohmann::json old = nlohmann::json::parse(kFormat1);
    old.update(changes);
    const auto state = state_from_json(old.dump(), "/d/state.json", "orders");
    return state ? std::string(supervisor::to_text(state->life)) : state.error();
  };
  EXPECT_EQ(life_after({{"member", "0"}, {"started_token", ""}, {"promised", nullptr}}), "evicted");
  const nlohmann::json outside = {{"chosen", false}, {"cluster", "0"}, {"member", "0"}};
  nlohmann::json changes = outside;
  EXPECT_EQ(life_after(changes), "bootstrapping");
  changes["given_up_token"] = "token";
  EXPECT_EQ(life_after(changes), "abandoning");
  changes = outside;
  changes["started_token"] = "";
  EXPECT_EQ(life_after(changes), "promised");
  changes["promised"] = nullptr;
  EXPECT_EQ(life_after(changes), "unattached");
}

TEST(StateFile, Format1DuringRecoverIsRefused) {
  nlohmann::json recovering = nlohmann::json::parse(kFormat1);
  recovering["recovery"] = {{"given_up", "{}"}, {"token", "t"}, {"restored", true}, {"done", false}};
  EXPECT_NE(refusal(recovering.dump()).find("during `fluxpgctl recover`"), std::string::npos);
}

TEST(StateFile, NodeThatHasMetNobodyTakesACorrectedName) {
  supervisor::NodeState state;
  state.app = "ordres";
  state.incarnation_limit.value = 1025;
  EXPECT_EQ(state_from_json(state_to_json(state), "/d/state.json", "orders").value().app, "orders");
  state.peers.push_back({{}, "198.18.0.12", 7946});
  EXPECT_FALSE(state_from_json(state_to_json(state), "/d/state.json", "orders"));
}

TEST(StateFile, OtherAppIsRefused) {
  const auto state = state_from_json(state_to_json(example()), "/d/state.json", "bills");
  ASSERT_FALSE(state);
  EXPECT_NE(state.error().find("belongs to the app \"orders\", not to \"bills\""), std::string::npos) << state.error();
}

TEST(StateFile, WriteErrorIsReported) {
  const auto saved = save_state("/nonexistent/state.json", example());
  ASSERT_FALSE(saved);
  EXPECT_EQ(saved.error(), "/nonexistent/state.json.new cannot be written: No such file or directory.");
}

TEST(Files, AtomicWriteReplacesLeftover) {
  const test::Scratch scratch;
  scratch.write("a.new", "half");
  scratch.write("a", "old");
  ASSERT_TRUE(write_atomically(scratch / "a", "new", 0640));
  EXPECT_EQ(scratch.read("a"), "new");
  EXPECT_FALSE(std::filesystem::exists(scratch / "a.new"));
}

TEST(Files, InPlaceWriteKeepsInode) {
  const test::Scratch scratch;
  const auto path = scratch.write("hosts", "a much longer content than the new one\n");
  struct stat before {
  }, after{};
  ASSERT_EQ(::stat(path.c_str(), &before), 0);
  ASSERT_TRUE(write_in_place(path, "127.0.0.1 localhost\n"));
  ASSERT_EQ(::stat(path.c_str(), &after), 0);
  EXPECT_EQ(before.st_ino, after.st_ino);
  EXPECT_EQ(scratch.read("hosts"), "127.0.0.1 localhost\n");
}

TEST(Files, RenameNeverReplaces) {
  const test::Scratch scratch;
  scratch.write("data", "1");
  scratch.write("aside", "2");
  EXPECT_FALSE(rename_durably(scratch / "data", scratch / "aside"));
  EXPECT_EQ(scratch.read("aside"), "2");
  EXPECT_TRUE(rename_durably(scratch / "data", scratch / "elsewhere"));
  EXPECT_EQ(scratch.read("elsewhere"), "1");
}

TEST(Files, LargeFileIsRefused) {
  const test::Scratch scratch;
  scratch.write("a", std::string(2000, 'x'));
  EXPECT_FALSE(read_file(scratch / "a", 1000));
  EXPECT_TRUE(read_file(scratch / "a", 2000));
}

TEST(Log, SecretsAreRemoved) {
  EXPECT_EQ(without_secrets("user=a password=hunter22 hunter22", {"hunter22", "a"}), "user=a password=*** ***");
}

TEST(Users, AreFoundByName) {
  ASSERT_TRUE(user_named("root"));
  EXPECT_EQ(user_named("root")->id, 0U);
  EXPECT_FALSE(user_named("no such user"));
}

TEST(Renaming, FailsIfTheNewNameCannotBeChecked) {
  const test::Scratch scratch;
  scratch.write("old", "data");
  std::filesystem::create_symlink("loop", scratch / "loop");
  EXPECT_FALSE(rename_durably(scratch / "old", scratch / "loop"));
  EXPECT_EQ(scratch.read("old"), "data");
}

}  // namespace
}  // namespace fluxpg::daemon
