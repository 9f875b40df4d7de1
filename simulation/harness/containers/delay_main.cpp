// `fluxpg-delay PID MS` lends the harness's packet delay to scripts. In the network of the process
// PID, it holds each packet of the queue with the number MS for MS milliseconds, until its input
// ends.
#include <iostream>
#include <limits>

#include "base/ids.hpp"
#include "simulation/harness/containers/packet_delay.hpp"

int main(int count, char** arguments) {
  const auto init = fluxpg::number_from_decimal(count == 3 ? arguments[1] : "");
  const auto delay = fluxpg::number_from_decimal(count == 3 ? arguments[2] : "");
  if (!init || !delay || *delay > std::numeric_limits<std::uint16_t>::max()) {
    std::cerr << "usage: fluxpg-delay PID MS\n";
    return 2;
  }
  const auto queue = static_cast<std::uint16_t>(*delay);
  const fluxpg::harness::PacketDelay delayed(static_cast<pid_t>(*init), fluxpg::milliseconds(queue),
                                             queue);
  std::cin.ignore(std::numeric_limits<std::streamsize>::max());
}
