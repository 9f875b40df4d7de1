// Runs Maintenance on node n1, beside the primary n2 and the standby n3.
#pragma once

#include <functional>

#include "supervisor/core/postgres/maintenance/maintenance.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {

class MaintenanceFixture : public ::testing::Test {
 protected:
  MaintenanceFixture() {
    core.persistent.life = member_of();
    core.etcd.put("/service/app/config", R"({"synchronous_mode":"quorum"})");
    core.etcd.put("/service/app/initialize", "7001");
    for (const std::string name : {"n1", "n2", "n3"}) core.etcd.put("/service/app/members/" + name, "{}");
    leads("n2", "n2");
    gossip::NodeInfo primary = core.member_info(2);
    primary.postgres_role = "primary";
    core.hears(primary);
  }
  void leads(const std::string& leader, const std::string& in_sync) {
    standbys.clear();
    std::string names;
    for (const std::string name : {"n1", "n2", "n3"}) {
      if (name != leader) standbys[name] = true, names += name + ",";
    }
    core.etcd.put("/service/app/leader", leader);
    core.etcd.put("/service/app/sync", R"({"quorum":1,"leader":")" + in_sync + R"(","sync_standby":")" + names + R"("})");
  }
  bool turn_is_taken() const { return core.etcd.keys.contains(record::maintenance_lock_key("app")); }

  // Each node repeats its report, in which the primary has written 1 GB.
  void report(std::uint8_t primary, const std::function<void(std::uint8_t, supervisor::health::Report&)>& change) {
    each_step = [=, this] {
      for (std::uint8_t node = 1; node <= 3; ++node) {
        supervisor::health::Report said;
        said.answers = said.fit = said.roomy = true;
        said.primary = node == primary;
        said.received = said.replayed = 1 << 30;
        said.streams = !said.primary;
        said.verified_for = {asked};
        change(node, said);
        view.take(core.now.boot, {test::node_id(node), std::optional(said)});
      }
      judge.verdict(core.now.boot, core.config.sick_after, core.out);
    };
  }

  void run(Duration time) {
    for (const TimePoint end = core.now.boot + time; core.now.boot < end; core.pass(milliseconds(500))) {
      core.read();
      core.liveness.note(node_id(2), core.now.boot);
      if (third_vouches) core.liveness.note(node_id(3), core.now.boot);
      view.advance(core.now.boot);
      view.meet({}, nodes_of(core.observed()), false);
      each_step();
      work.look_after_node(core.now, core.observed(), patroni_is_silent, core.out);
      work.tick(core.now, core.observed(), leaves, core.out);
      sound.tick(core.now, work.repair().needs_sound_copy(), core.out);
      asked = sound.request();
      if (!core.done<CompareWal>().empty()) work.repair().take(core.now, comparison);
      for (bool asks = true; asks;) asks = answer();
    }
  }

  CoreFixture core{3};
  ClusterView view{node_id(1)};
  Judge judge{view};
  SoundCopy sound{view};
  Maintenance work{judge, sound};
  std::uint64_t asked = 0;               // for a sound copy
  std::map<std::string, bool> standbys;  // as the primary tells them
  ReplicaSeen comparison;
  bool leaves = false;
  bool patroni_is_silent = false;
  bool third_vouches = true;
  std::function<void()> each_step = [] {};
  std::function<void()> before_write = [] {};

 private:
  bool answer() {
    const std::vector<Asked> calls = core.asked();
    for (const Asked& one : calls) {
      if (const auto* step = std::get_if<CooldownStep>(&one.purpose)) {
        work.placement().cooldown().take(*step, {core.now, core.observed(), core.etcd.answer(one.call)});
        continue;
      }
      if (std::holds_alternative<etcd::RevokeLease>(one.call)) core.etcd.keys.erase(record::maintenance_lock_key("app"));
      if (std::holds_alternative<etcd::Txn>(one.call) && turn_is_taken()) before_write();
      work.take(std::get<LockStep>(one.purpose), {core.now, core.observed(), core.etcd.answer(one.call)}, core.out);
    }
    const std::vector<AskPostgres> questions = core.done<AskPostgres>();
    for (const AskPostgres& one : questions)
      work.take(core.now, core.observed(), {one.id, PostgresPlace{PostgresRole::kPrimary, ""}, standbys}, core.out);
    return !calls.empty() || !questions.empty();
  }
};

}  // namespace fluxpg::supervisor::test
