#include "supervisor/daemon/os/bulletin_board.hpp"

#include <gtest/gtest.h>

namespace fluxpg::daemon {
namespace {

NodeId id(std::uint8_t first) {
  NodeId node;
  node.bytes[0] = first;
  return node;
}

class Bulletins : public testing::Test {
 protected:
  Bulletins() { board_.meet({{id(1), {}}, {id(2), {}}}); }
  void pass(Duration time) {
    now_ += time;
    board_.tick();
  }

  TimePoint now_{};
  std::vector<std::string> sent_;
  BulletinBoard board_{id(1), [this] { return now_; },
                       [this](const Endpoint&, const gossip::Bulletin& bulletin) { sent_.push_back(bulletin.text); }};
};

TEST_F(Bulletins, OwnTextIsRepeatedUntilItIsWithdrawn) {
  board_.post("lag", "1");
  board_.post("lag", "1");
  pass(seconds(1));
  EXPECT_EQ(sent_.size(), 1U);
  pass(seconds(1));
  board_.post("lag", "");
  pass(seconds(5));
  EXPECT_EQ(sent_, (std::vector<std::string>{"1", "1", ""}));
  EXPECT_TRUE(board_.read("lag", minutes(1)).empty());
}

TEST_F(Bulletins, RepetitionRefreshesWithoutCallingListeners) {
  int changes = 0;
  board_.listen("lag", [&changes](const Posting&) { ++changes; });
  board_.take({id(2), "lag", "1"});
  board_.take({id(2), "disk", "7"});
  pass(seconds(6));
  EXPECT_TRUE(board_.read("lag", seconds(5)).empty());
  board_.take({id(2), "lag", "1"});
  EXPECT_EQ(board_.read("lag", seconds(5)).size(), 1U);
  EXPECT_EQ(changes, 1);
}

TEST_F(Bulletins, CopyOfThisNodeCannotSpeakForIt) {
  board_.post("lag", "1");
  board_.take({id(1), "lag", "2"});
  EXPECT_EQ(board_.read("lag", seconds(5)).at(0).text, "1");
}

TEST_F(Bulletins, FullBoardTakesNewTopicsWhenOldOnesHaveExpired) {
  for (std::size_t i = 0; i < BulletinBoard::kMaxPostings; ++i) board_.take({id(2), std::to_string(i), "1"});
  board_.take({id(2), "lag", "1"});
  EXPECT_TRUE(board_.read("lag", seconds(5)).empty());
  pass(BulletinBoard::kKeep + seconds(1));
  board_.take({id(2), "lag", "1"});
  EXPECT_EQ(board_.read("lag", seconds(5)).size(), 1U);
}

}  // namespace
}  // namespace fluxpg::daemon
