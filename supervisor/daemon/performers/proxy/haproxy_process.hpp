// Keeps HAProxy running, and tells it the current servers.
//
// HAProxy is never reloaded, because each reload leaves an old process until its last session ends.
// It is restarted if its own settings change, for example this node's address.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "supervisor/daemon/clients/haproxy_socket.hpp"
#include "supervisor/daemon/clients/supervisord.hpp"
#include "supervisor/daemon/config/render/haproxy.hpp"
#include "supervisor/daemon/os/context.hpp"
#include "supervisor/daemon/os/node_files.hpp"

namespace fluxpg::daemon {

class HaproxyProcess {
 public:
  HaproxyProcess(const Context& context, ProcessControl& control, const Self& self, AskHaproxy ask)
      : context_(context), control_(control), self_(self), ask_(std::move(ask)) {}
  void handle(const supervisor::RouteClients& route);
  const std::string& trouble() const { return trouble_.sentence(); }

 private:
  void look();
  void finish(const std::string& trouble = "");
  void start();
  void compare(const SocketAnswer& answer);
  void send();
  // Writes the file, and returns whether a running HAProxy has to start again with it.
  Expected<bool, std::string> write(const render::ProxySlots& slots);

  const Context& context_;
  ProcessControl& control_;
  const Self& self_;
  AskHaproxy ask_;
  std::vector<render::ProxyServer> wanted_;
  std::deque<std::string> commands_;
  bool looks_ = false;
  bool rests_ = false;
  // Counts the looks, so that a rest that was cut short starts no second one.
  std::uint64_t round_ = 0;
  bool changed_ = false;  // since the last comparison with HAProxy
  Trouble trouble_{context_.log, "HAProxy forwards connections to the database again."};
};

}  // namespace fluxpg::daemon
