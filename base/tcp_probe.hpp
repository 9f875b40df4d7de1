// Finds out whether a TCP port is open, without waiting. It sends nothing, so HAProxy neither logs
// the connection nor passes it on.
#pragma once

#include <cstdint>
#include <optional>

#include "base/descriptor.hpp"
#include "base/endpoint.hpp"
#include "base/time.hpp"

namespace fluxpg {

enum class PortState : std::uint8_t {
  kOpen,
  kRefused,
  kSilent
};

class TcpProbe {
 public:
  // nullopt: this machine cannot try, which says nothing about the port.
  static std::optional<TcpProbe> begin(const Endpoint& to);

  // Becomes writable when the attempt has ended.
  int descriptor() const { return socket_.get(); }
  bool has_ended(Duration wait = {}) const;
  // Silent until the attempt has ended. Call it once, because the kernel tells an error only once.
  PortState result() const;

 private:
  Descriptor socket_;
  int error_ = 0;  // with which the attempt has ended at once
};

}  // namespace fluxpg
