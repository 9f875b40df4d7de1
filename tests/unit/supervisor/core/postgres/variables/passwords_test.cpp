#include "supervisor/core/postgres/variables/passwords.hpp"

#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor {
namespace {

// This node is the primary, and its variable has a new password.
class PasswordChange : public ::testing::Test {
 protected:
  PasswordChange() {
    agreement.self = {{.id = test::node_id(1), .role = EtcdRole::kVoter}, {{"PASSWORD", {"new"}}}, true, true};
    agreement.others = {{{.id = test::node_id(2), .name = "n2", .role = EtcdRole::kVoter}, agreement.self.variables}};
    own.accounts = {{"PASSWORD", "role"}};
  }
  bool is_applied() {
    for (int second = 0; second < 20; ++second, core.pass(seconds(1))) {
      passwords.tick(core.now, own, {agreement, holds_leader_key, 0}, core.out);
      if (!core.done<ReadRoles>().empty()) passwords.take(core.now, {{{RolesSeen::Stored::kOther, RolesSeen::Stored::kOther}}});
    }
    return !core.done<SetPassword>().empty();
  }

  test::CoreFixture core;
  Agreement agreement;
  VariablesRead own;
  Passwords passwords;
  bool holds_leader_key = true;
};

TEST_F(PasswordChange, WaitsForAllNodes) {
  agreement.others[0].variables["PASSWORD"] = {"old"};
  EXPECT_FALSE(is_applied());
  agreement.others[0].variables["PASSWORD"] = {"new"};
  EXPECT_TRUE(is_applied());
}

TEST_F(PasswordChange, WaitsForTheLeaderKey) {
  holds_leader_key = false;
  EXPECT_FALSE(is_applied());
  holds_leader_key = true;
  EXPECT_TRUE(is_applied());
}

}  // namespace
}  // namespace fluxpg::supervisor
