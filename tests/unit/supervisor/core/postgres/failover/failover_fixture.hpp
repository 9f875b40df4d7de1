// One standby's failover, with the keys of Patroni and of the other standbys.
#pragma once

#include "supervisor/core/postgres/failover/failover.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {

inline const std::string kLeader = "/service/app/leader";
inline const std::string kSync = "/service/app/sync";

// This node n1 and n2 are synchronous standbys of n3. All of them run, and n3 has led for a while.
struct FailoverTest : ::testing::Test {
  FailoverTest() {
    etcd().put("/service/app/config", R"({"synchronous_mode":"quorum"})");
    etcd().put("/service/app/status", R"({"optime":1})");
    for (const char* standby : {"n1", "n2"}) etcd().put(std::string("/service/app/members/") + standby, member(standby, "replica"));
    leads("n3", "n1,n2");
    for (const int node : {2, 3}) promises(node, 0);
    run(seconds(40));
  }

  std::string member(const std::string& name, const std::string& role) const {
    return R"({"conn_url":"postgres://)" + name + R"(:5432/postgres","role":")" + role + R"("})";
  }
  Etcd& etcd() { return core.etcd; }
  void leads(const std::string& node, const std::string& standbys, int quorum = 1) {
    etcd().put(kLeader, node);
    etcd().put("/service/app/members/" + node, member(node, "primary"));
    etcd().put(kSync, R"({"leader":")" + node + R"(","sync_standby":")" + standbys + R"(","quorum":)" + std::to_string(quorum) + "}");
  }
  std::int64_t leader_revision() { return etcd().keys.count(kLeader) == 0 ? 0 : etcd().keys.at(kLeader).mod_revision; }
  void promises(int node, std::int64_t leader) {
    etcd().put(record::promise_key("app", "n" + std::to_string(node)), record::to_json(record::Promise{{}, leader, 1}));
  }
  record::Promise promise() { return record::promise_from_json(etcd().keys.at(record::promise_key("app", "n1")).value); }

  // Ten steps a second. Everything but the primary answers at once.
  void run(Duration time) {
    for (const TimePoint end = core.now.boot + time; core.now.boot < end; core.pass(milliseconds(100))) {
      for (int i = 0; i < 4; ++i) {
        failover.tick(core.now, core.observed(), core.out);
        answer();
      }
    }
  }
  void answer() {
    for (const Asked& one : core.asked()) {
      if (std::holds_alternative<etcd::Txn>(one.call) && before_write) before_write(std::get<etcd::Txn>(one.call));
      const bool silent = !one.target.own && !primarys_etcd_answers;
      const etcd::Result result = silent ? failure(etcd::ErrorKind::kTimeout) : etcd().answer(one.call);
      if (const auto* step = std::get_if<FailoverStep>(&one.purpose)) {
        failover.handle(*step, {core.now, core.observed(), result}, core.out);
      } else {
        failover.handle(std::get<PrimaryStatus>(one.purpose), {core.now, core.observed(), result});
      }
    }
    for (const AskPostgres& ask : core.done<AskPostgres>()) {
      failover.handle(core.now, {ask.id, primarys_patroni_answers ? std::optional(PostgresPlace{}) : std::nullopt});
    }
    for (const EndWalReceiver& end : core.done<EndWalReceiver>()) {
      ended.push_back(end.primary);
      if (receiver_ends) failover.handle(core.now, *receiver_ends, core.out);
    }
  }

  CoreFixture core;
  Failover failover;
  bool primarys_etcd_answers = false;
  bool primarys_patroni_answers = false;
  std::optional<WalReceiverEnded> receiver_ends = WalReceiverEnded{};
  std::vector<std::string> ended;
  std::function<void(const etcd::Txn&)> before_write;
};

}  // namespace fluxpg::supervisor::test
