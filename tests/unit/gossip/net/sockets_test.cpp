// Behaviour of ZeroMQ's sockets and monitors that fluxpg relies on.
#include "gossip/net/sockets.hpp"

#include <zmq.h>

#include "tests/unit/gossip/net/station.hpp"

namespace fluxpg::net {
namespace {

// ZeroMQ's I/O thread reports events to the monitor, and waits until the monitor takes them. If the
// monitor ended without telling the socket, the thread would wait for ever, and all connections
// would stop.
TEST(Sockets, EventAfterMonitorEndsDoesNotBlock) {
  Context context(16);
  const DeafListener silent;
  Socket dealer(context, ZMQ_DEALER);
  Monitor monitor(context, dealer, ZMQ_EVENT_ALL);
  dealer.set(ZMQ_RECONNECT_IVL, -1);
  dealer.set(ZMQ_HANDSHAKE_IVL, 50);  // long enough for the thread to know that the reader has gone
  ASSERT_EQ(dealer.connect("tcp://" + to_text(silent.endpoint())), 0);
  ASSERT_TRUE(silent.has_caller());
  monitor = Monitor();
  EXPECT_TRUE(silent.is_left_by_the_next());
}

// The monitor needs a socket to receive events. Here the context has none left.
TEST(Sockets, MonitorWithoutReceiverEnds) {
  Context context(2);  // two sockets: none is left for the receiver
  Socket dealer(context, ZMQ_DEALER);
  ASSERT_TRUE(static_cast<bool>(dealer));
  {
    const Monitor monitor(context, dealer, ZMQ_EVENT_ALL);
    EXPECT_FALSE(static_cast<bool>(monitor.socket()));
  }
}

}  // namespace
}  // namespace fluxpg::net
