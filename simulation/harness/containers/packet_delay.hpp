// Delays packets to a container in user space, because not every kernel has netem.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <thread>

#include "base/time.hpp"

namespace fluxpg::harness {

constexpr Duration kPacketDelay = milliseconds(150);

// Delays the packets that the packet filter sends to a queue of the container's network, as long as
// this object exists.
class PacketDelay {
 public:
  PacketDelay(pid_t init, Duration delay, std::uint16_t number = 0);
  ~PacketDelay();
  PacketDelay(const PacketDelay&) = delete;
  PacketDelay& operator=(const PacketDelay&) = delete;

 private:
  void run(pid_t init, Duration delay, std::uint16_t number) const;

  std::atomic<bool> ended_{false};
  std::thread thread_;
};

}  // namespace fluxpg::harness
