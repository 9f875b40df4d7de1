// The fixture of the tests of EtcdMember.
#pragma once

#include "supervisor/core/etcd/member/etcd_member.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {

// Node 1, whose etcd is stopped.
struct EtcdMemberTest : ::testing::Test {
  EtcdMemberTest() {
    seen.etcd.state = Process::State::kStopped;
    core.pass(seconds(5));  // its own etcd has not answered for a while
  }
  void tick(bool conflict = false) {
    if (fresh_view) refresh();
    member.tick(core.now, core.observed(), conflict, core.out);
  }
  // Reads the member list from another member, because the own etcd does not answer.
  void refresh() {
    core.view.refresh_soon();
    core.view.tick(core.now, {Observation::etcd_of(info_of(2))}, core.persistent.cluster(), core.out);
    for (int i = 0; i < 12; ++i) {
      for (const Asked& one : core.asked()) {
        const bool own = std::holds_alternative<etcd::GetStatus>(one.call);
        core.view.handle(core.now, std::get<ViewStep>(one.purpose),
                         own ? failure(etcd::ErrorKind::kUnreachable) : core.etcd.answer(one.call), core.out);
      }
    }
  }
  std::vector<RunEtcd> started() { return core.done<RunEtcd>(); }
  void be_member() {
    core.persistent.life = member_of();
    seen.etcd_data = true;
  }
  void be_evicted() {
    be_member();
    core.etcd.members.erase(core.etcd.members.begin());
    seen.etcd = {Process::State::kExited, 0};
  }
  CoreFixture core;
  HostStatus& seen = core.host;
  EtcdMember member;
  bool fresh_view = true;
};

}  // namespace fluxpg::supervisor::test
