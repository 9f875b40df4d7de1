#include <gtest/gtest.h>

#include "tests/unit/supervisor/daemon/os/boards.hpp"

namespace fluxpg::daemon::test {
namespace {

// Thirty nodes that have had no news for long. The tests follow the bulletin of the first.
class ManyBulletins : public ::testing::Test, protected Boards {
 protected:
  static constexpr std::size_t kVoter = 1, kOther = 15;

  ManyBulletins() : Boards(30) {
    for (BulletinBoard& board : of) board.post("name", "1");
    of[0].post("disk", "roomy 9", "roomy");
    pass(180);
  }
  std::string known_to(std::size_t reader) const {
    const auto postings = of[reader].read("disk", seconds(5));
    return postings.empty() ? "" : postings.front().text;
  }
  void post_in_vain(const std::string& text) {
    const auto before = std::exchange(passes, [](std::size_t, gossip::Bulletin&) { return false; });
    of[0].post("disk", text);
    passes = before;
  }
};

TEST_F(ManyBulletins, FiguresComeInTurnAndNewsAtOnce) {
  of[0].post("disk", "roomy 8", "roomy");
  EXPECT_EQ(known_to(kVoter), "roomy 8");
  EXPECT_EQ(known_to(kOther), "roomy 9");
  for (int second = 0; second < 60; ++second) {
    pass(1);
    ASSERT_EQ(of[kOther].read("name", seconds(5)).size(), 30U);
  }
  EXPECT_EQ(known_to(kOther), "roomy 8");
  of[0].post("disk", "full 0", "full");
  EXPECT_EQ(known_to(kOther), "full 0");
}

TEST_F(ManyBulletins, FiveNodesHaveTheFullRate) {
  members.resize(5);
  members[4].decides = false;
  meet();
  of[0].post("disk", "roomy 8", "roomy");
  EXPECT_EQ(known_to(4), "roomy 8");
}

TEST_F(ManyBulletins, LostNewsIsRepeatedSoon) {
  for (const char* text : {"full", ""}) {
    post_in_vain(text);
    pass(2);
    EXPECT_EQ(known_to(kOther), text);
  }
}

TEST_F(ManyBulletins, OlderNodeGetsTheFullRate) {
  passes = [](std::size_t from, gossip::Bulletin& bulletin) {
    if (from == kOther) bulletin.grace_ms.reset();
    return true;
  };
  of[kOther].post("name", "2");
  for (int second = 0; second < 10; ++second) {
    pass(1);
    const Posting posting = of[kOther].read("disk", seconds(2)).at(0);
    EXPECT_EQ(posting.age, Duration::zero());
  }
}

TEST_F(ManyBulletins, GraceEndsWithTheAuthorOrItsLink) {
  members[0].is_cut = true;
  meet();
  EXPECT_EQ(known_to(kOther), "");
  members.erase(members.begin());
  meet();
  EXPECT_EQ(known_to(kOther), "");
}

TEST_F(ManyBulletins, RestartedReaderDoesNotWaitForItsTurn) {
  of[0].post("disk", "roomy 8", "roomy");
  members[kOther].incarnation = Incarnation{2};
  meet();
  pass(1);
  EXPECT_EQ(known_to(kOther), "roomy 8");
}

}  // namespace
}  // namespace fluxpg::daemon::test
