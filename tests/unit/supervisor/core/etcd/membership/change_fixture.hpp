// ChangeExecutorTest has a dead voter 3, and an etcd that can refuse to remove it.
#pragma once

#include <algorithm>

#include "supervisor/core/etcd/membership/change_executor.hpp"
#include "supervisor/core/observation/last_known_voters.hpp"
#include "supervisor/core/report/membership.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {

struct ChangeExecutorTest : ::testing::Test {
  ChangeExecutorTest() {
    core.dead(3);
    core.persistent.life = member_of();
  }

  void be_remover() {
    core.hold(lease);
    ASSERT_TRUE(lease.held());
  }
  // Advances the time, renews the lease and reads etcd, as the agent does.
  void pass(Duration time) {
    const TimePoint end = core.now.boot + time;
    while (core.now.boot < end) {
      core.pass(std::min<Duration>(seconds(1), end - core.now.boot));
      core.read();
      if (lease.held()) lease.tick(core.now, core.observed(), false, core.out);
      for (const Asked& one : core.asked()) {
        if (std::holds_alternative<LeaseStep>(one.purpose))
          lease.handle(core.now, core.observed(), std::get<LeaseStep>(one.purpose), core.etcd.answer(one.call), core.out);
      }
    }
  }
  record::Record removal(record::Outcome outcome = record::Outcome::kOpen, record::Rule rule = record::Rule::kUnlisted) const {
    record::Record record;
    record.change = {record::Kind::kRemove, MemberId{3}, node_id(3), "n3", "", rule, "dead for 60 s"};
    record.electorate = core.view.electorate();
    record.certificate = core.certificate(MemberId{3}, {1, 2});
    record.remover = node_id(2);
    record.command = "etcdctl member remove 3";
    record.outcome = outcome;
    return record;
  }
  void open(const record::Record& record) {
    change.open(core.now, core.observed(), lease, record.change, record.certificate, record.electorate, core.view.record_revision(),
                core.out);
  }
  void open_removal(record::Rule rule = record::Rule::kUnlisted) { open(removal(record::Outcome::kOpen, rule)); }
  // A decision that another remover has opened.
  void adopt_removal() { core.open_record(removal()); }

  // etcd keeps the create revision of a key that is written over.
  void overwrite_remover_key() { core.etcd.put(record::remover_key("app"), record::to_json(record::RemoverKey{node_id(2), MemberId{2}})); }
  // Saves the known voters first, as the agent does.
  void tick() {
    if (const auto voters = voters_to_remember(core.now, core.observed())) core.memory().voters = *voters;
    change.tick(core.now, core.observed(), lease, core.out);
  }
  // Lets the remaining etcds answer. Returns the status request to the member that is to be removed.
  std::vector<Asked> request_member_status() {
    tick();
    auto asked = core.asked();
    while (asked.size() == 1 && asks_voter_2(asked[0])) {
      answer(asked[0], reply(asked[0]));
      asked = core.asked();
    }
    return asked;
  }
  // The member does not answer. The executor reads the remover key next.
  void member_status_times_out() {
    const auto status = request_member_status();
    ASSERT_EQ(calls<etcd::GetStatus>(status).size(), 1U);
    answer(status[0], failure(etcd::ErrorKind::kTimeout));
  }
  void answer(const Asked& one, const etcd::Result& result) {
    change.handle(core.now, core.observed(), lease, core.view, std::get<ChangeStep>(one.purpose), result, core.out);
  }
  void answer_all() {
    for (const Asked& one : core.asked()) answer(one, reply(one));
    core.read();
  }
  bool asks_voter_2(const Asked& asked) const {
    return std::holds_alternative<etcd::GetStatus>(asked.call) && asked.target.endpoint.address == address_of(2);
  }
  etcd::Result reply(const Asked& asked) {
    if (asks_voter_2(asked)) {
      etcd::Status status;
      status.header = {kCluster, MemberId{2}, 1, 1};
      return status;
    }
    return reply(asked.call);
  }
  etcd::Result reply(const etcd::Call& call) {
    if (std::holds_alternative<etcd::RemoveMember>(call)) {
      ++removals_called;
      if (refuse_removals) return failure(*refuse_removals);
    }
    if (std::holds_alternative<etcd::AddLearner>(call)) ++adds_called;
    return core.etcd.answer(call);
  }
  // Ticks and answers all requests.
  void run(int rounds = 8) {
    for (int i = 0; i < rounds; ++i) {
      tick();
      answer_all();
    }
  }
  record::Record stored() const {
    const auto found = core.etcd.keys.find(record::record_key("app"));
    return found == core.etcd.keys.end() ? record::Record{} : *record::record_from_json(found->second.value);
  }

  CoreFixture core;
  RemoverLease lease;
  ChangeExecutor change;
  std::optional<etcd::ErrorKind> refuse_removals;
  int removals_called = 0;
  int adds_called = 0;
};

}  // namespace fluxpg::supervisor::test
