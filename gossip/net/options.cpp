#include "gossip/net/options.hpp"

#include <zmq.h>

namespace fluxpg::net {
namespace {

// ZeroMQ closes the connection if a frame is longer than max_frame times this factor. Transport
// cannot count such frames. Shorter ones that exceed max_frame arrive, and are counted.
constexpr std::int64_t kCutFactor = 4;
// Bytes that the frames of the handshake need, also if max_frame is small.
constexpr std::int64_t kHandshakeFrame = 512;

}  // namespace

void set_common_options(Socket& socket, const TransportConfig& config) {
  socket.set(ZMQ_LINGER, 0);
  socket.set(ZMQ_IPV6, 0);
  socket.set(ZMQ_SNDHWM, config.high_water_mark);
  socket.set(ZMQ_RCVHWM, config.high_water_mark);
  socket.set(ZMQ_HANDSHAKE_IVL, static_cast<int>(to_ms(config.handshake_timeout)));
  socket.set(ZMQ_TCP_MAXRT, static_cast<int>(to_ms(config.unacknowledged)));
  // Closes an idle connection 2 minutes after the other host disappeared. Otherwise its descriptor
  // would stay open for ever.
  socket.set(ZMQ_TCP_KEEPALIVE, 1);
  socket.set(ZMQ_TCP_KEEPALIVE_IDLE, 60);
  socket.set(ZMQ_TCP_KEEPALIVE_INTVL, 10);
  socket.set(ZMQ_TCP_KEEPALIVE_CNT, 6);
  socket.set_max_message(kCutFactor * static_cast<std::int64_t>(config.max_frame) +
                         kHandshakeFrame);
}

}  // namespace fluxpg::net
