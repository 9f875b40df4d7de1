// Tells the agent how the TCP connections of this container fare.
#include "supervisor/daemon/probes/network/tcp_connections.hpp"
#include "supervisor/daemon/probes/probe.hpp"

namespace fluxpg::daemon {

namespace {

class ConnectionWatch final : public Probe {
 public:
  explicit ConnectionWatch(const Context& context) : context_(context) {}

  void look() override {
    ++looks_;
    if (looks_ % 2 != 0)
      return;  // the kernel goes through the connections of the whole host
    auto connections = tcp_connections();
    blind_.set(connections ? ""
                           : "A dead connection can block its client and keep its locks for 15 "
                             "minutes, because the kernel does not list the connections: " +
                                 connections.error() + ". Load its module tcp_diag.");
    if (connections)
      context_.feed(supervisor::ConnectionsSeen{std::move(*connections)});
  }

 private:
  const Context& context_;
  Trouble blind_{context_.log, "Dead connections are noticed again."};
  std::uint64_t looks_ = 0;
};

}  // namespace

std::unique_ptr<Probe> probe_connections(const ProbeContext& around) {
  return std::make_unique<ConnectionWatch>(around.context);
}

}  // namespace fluxpg::daemon
