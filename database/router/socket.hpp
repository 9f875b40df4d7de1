// A Unix socket that never blocks, for a loop around epoll.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/descriptor.hpp"
#include "database/router/core/wire.hpp"

namespace fluxpg::router {

class Socket {
 public:
  // Events come with `tag`, and only when something changes.
  Socket(int epoll, std::uint64_t tag) : epoll_(epoll), tag_(tag) {}

  void adopt(Descriptor descriptor);
  bool listen(const std::string& path);
  // Empty: nobody waits.
  Descriptor accept();
  // Connects or closes as the link says. False if that has failed.
  bool follow(const Link& link, const std::string& path);

  void take_events(std::uint32_t events);
  bool has_hung_up() const { return has_hung_up_; }
  // Empty: nothing has arrived. nullopt: it has ended. The bytes last until the next call on any
  // socket.
  std::optional<Bytes> receive();
  // Removes what it has sent, and everything if the other side has gone. False if that was nothing.
  bool send(std::string& bytes);

 private:
  void close();

  int epoll_;
  std::uint64_t tag_;
  Descriptor descriptor_;
  std::uint64_t link_ = 0;  // the number of the link that it follows
  bool is_readable_ = false;
  bool is_writable_ = false;
  bool has_hung_up_ = false;
  bool awaits_room_ = false;  // epoll tells when it can be written
};

}  // namespace fluxpg::router
