#include "simulation/harness/containers/packet_delay.hpp"

#include <arpa/inet.h>
#include <linux/netfilter.h>
#include <poll.h>
#include <sys/socket.h>

// clang-format off: the library's header needs the system header before it
#include <libnetfilter_queue/libnetfilter_queue.h>
// clang-format on

#include <array>
#include <chrono>
#include <deque>
#include <memory>

#include "simulation/harness/containers/processes.hpp"

namespace fluxpg::harness {

namespace {

using Clock = std::chrono::steady_clock;

constexpr std::uint32_t kLongestQueue = 65536;  // packets
constexpr int kLongestWaitMs = 50;

struct Held {
  Clock::time_point due;
  std::uint32_t packet = 0;
};

struct Queue {
  Duration delay;
  std::deque<Held> held;
};

int hold(nfq_q_handle*, nfgenmsg*, nfq_data* packet, void* queue) {
  auto& into = *static_cast<Queue*>(queue);
  into.held.push_back(
      {Clock::now() + into.delay, ntohl(::nfq_get_msg_packet_hdr(packet)->packet_id)});
  return 0;
}

}  // namespace

PacketDelay::PacketDelay(pid_t init, Duration delay, std::uint16_t number)
    : thread_([this, init, delay, number] { run(init, delay, number); }) {}

PacketDelay::~PacketDelay() {
  ended_ = true;
  thread_.join();
}

// If the container or the queue is gone, packets pass without delay. The check of the fault notices
// that.
void PacketDelay::run(pid_t init, Duration delay, std::uint16_t number) const {
  if (!enter_network(init))
    return;
  const std::unique_ptr<nfq_handle, int (*)(nfq_handle*)> library(::nfq_open(), ::nfq_close);
  if (!library)
    return;
  Queue queue{delay, {}};
  const std::unique_ptr<nfq_q_handle, int (*)(nfq_q_handle*)> packets(
      ::nfq_create_queue(library.get(), number, hold, &queue), ::nfq_destroy_queue);
  if (!packets)
    return;
  ::nfq_set_mode(packets.get(), NFQNL_COPY_META, 0);
  ::nfq_set_queue_maxlen(packets.get(), kLongestQueue);
  // A clone sends gigabytes. Large segments stay whole, and a burst must not overflow the socket.
  ::nfq_set_queue_flags(packets.get(), NFQA_CFG_F_GSO, NFQA_CFG_F_GSO);
  constexpr int kBuffer = 32 << 20;
  ::setsockopt(::nfq_fd(library.get()), SOL_SOCKET, SO_RCVBUFFORCE, &kBuffer, sizeof(kBuffer));
  std::array<char, 8192> message{};
  while (!ended_) {
    for (; !queue.held.empty() && queue.held.front().due <= Clock::now(); queue.held.pop_front())
      ::nfq_set_verdict(packets.get(), queue.held.front().packet, NF_ACCEPT, 0, nullptr);
    const auto left =
        queue.held.empty() ? kLongestWaitMs : to_ms(queue.held.front().due - Clock::now()) + 1;
    pollfd wait{::nfq_fd(library.get()), POLLIN, 0};
    if (::poll(&wait, 1, static_cast<int>(left)) != 1)
      continue;
    const ssize_t count = ::recv(wait.fd, message.data(), message.size(), 0);
    if (count > 0)
      ::nfq_handle_packet(library.get(), message.data(), static_cast<int>(count));
  }
}

}  // namespace fluxpg::harness
