// Wraps ZeroMQ's context, sockets and monitors: they close themselves, and no send or receive
// blocks.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace fluxpg::net {

class Context {
 public:
  explicit Context(std::size_t max_sockets);
  ~Context();
  Context(const Context&) = delete;
  Context& operator=(const Context&) = delete;
  void* handle() const { return handle_; }
  // Returns an unused address for a connection within this process.
  std::string next_name() { return "inproc://fluxpg-" + std::to_string(++names_); }

 private:
  void* handle_;
  std::uint64_t names_ = 0;
};

enum class Sent : std::uint8_t {
  kYes,
  kFull,
  kNoRoute
};

// `type` and `option` are ZeroMQ's constants. A socket converts to false if ZeroMQ could not create
// it, for example without free descriptors. Such a socket sends and receives nothing. Do not call
// descriptor() on it.
class Socket {
 public:
  Socket() = default;
  Socket(const Context& context, int type);
  ~Socket();
  Socket(Socket&& other) noexcept;
  Socket& operator=(Socket&& other) noexcept;
  explicit operator bool() const { return handle_ != nullptr; }
  void* handle() const { return handle_; }

  void set(int option, int value);
  void set(int option, std::string_view value);
  void set_max_message(std::int64_t bytes);
  // bind() and connect() return 0 or an errno value.
  int bind(const std::string& address);
  int connect(const std::string& address);
  std::string last_endpoint() const;
  int descriptor() const;

  bool readable() const;
  bool writable() const;
  Sent send(const std::vector<std::string_view>& parts);
  // Returns the parts of the next message, without those beyond kMaxParts. nullopt: no message
  // waits. `sender` gets the name that the ZapHandler gave to the other side.
  static constexpr std::size_t kMaxParts = 8;
  std::optional<std::vector<std::string>> receive(std::string* sender = nullptr);

  // Call this when the descriptor was readable. A socket that had nothing to read is not checked
  // again before wake() or send(). Each check costs two system calls, and a daemon would spend a
  // quarter of its time on them.
  void wake() const { quiet_ = false; }

 private:
  int events() const;
  void* handle_ = nullptr;
  // True if the last check found nothing to read. send() clears it, because a send can consume the
  // descriptor's signal.
  mutable bool quiet_ = false;
};

// Waits until the descriptor of a socket is readable, for at most `timeout_ms`. Calls wake() on
// each such socket.
void wait_for(const std::vector<const Socket*>& sockets, int timeout_ms);

// Reports what happens to the connections of a socket, as ZMQ_EVENT_* numbers.
//
// ZeroMQ's I/O thread reports each event with a send that can block for ever. That would stop every
// connection of the context. Therefore:
// - The queue of events has no limit.
// - A monitor first unregisters from the watched socket, then closes. The socket must outlive its
//   monitor.
class Monitor {
 public:
  Monitor() = default;
  Monitor(Context& context, Socket& watched, int events);
  ~Monitor();
  Monitor(Monitor&& other) noexcept;
  Monitor& operator=(Monitor&& other) noexcept;
  std::optional<int> next();
  const Socket& socket() const { return events_; }

 private:
  void* watched_ = nullptr;
  Socket events_;
};

}  // namespace fluxpg::net
