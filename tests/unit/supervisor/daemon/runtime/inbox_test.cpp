#include "supervisor/daemon/runtime/inbox.hpp"

#include <gtest/gtest.h>

namespace fluxpg::daemon {
namespace {

template <class... Kinds>
void enqueue_one_of_each(Inbox& inbox, const std::variant<Kinds...>&) {
  (enqueue(inbox, Kinds{}), ...);
}

TEST(Inbox, FloodDropsOnlyGossip) {
  Inbox inbox;
  for (std::size_t i = 0; i < kMaxInbox; ++i) {
    enqueue(inbox, supervisor::MessageReceived{});
    enqueue(inbox, supervisor::ConnectionLost{});
    enqueue(inbox, supervisor::ReportHeard{});
  }
  ASSERT_EQ(inbox.size(), kMaxInbox);
  enqueue_one_of_each(inbox, supervisor::Input{});
  EXPECT_EQ(inbox.size(), kMaxInbox + std::variant_size_v<supervisor::Input> - 3);
}

}  // namespace
}  // namespace fluxpg::daemon
