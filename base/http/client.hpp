// HTTP client for many requests at once on the caller's thread. It never blocks.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/expected.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"

namespace fluxpg::http {

struct Tls {
  std::string ca_file;
  std::string certificate_file;
  std::string key_file;
};

struct Request {
  std::string method = "GET";
  std::string url;                   // http:// or https://
  std::vector<std::string> headers;  // "Name: value"
  std::string body;
  Duration deadline = seconds(3);  // for the whole request, including the connection
  std::size_t max_body = 1 << 20;  // a longer body is an error
  std::string unix_socket;         // if set: connect to this socket
  // If set: connect to this IPv4 address, but keep the URL's name for Host and certificate.
  std::string resolve_to;
  std::optional<Tls> tls;  // absent, or without a CA file: use the system's CAs
};

struct Response {
  int status = 0;
  // Names in lower case; the last one wins if a name repeats.
  std::map<std::string, std::string> headers;
  std::string body;
  Duration took{};
};

enum class ErrorKind : std::uint8_t {
  kUnreachable,  // no connection, so nothing was sent
  kTls,       // a certificate was rejected; with TLS 1.3 this can come after the request was sent
  kTimeout,   // no complete answer before the deadline
  kTooLarge,  // the body or the headers exceed their limit
  kBroken,    // the connection closed, or the answer was not HTTP
};
struct Error {
  ErrorKind kind = ErrorKind::kUnreachable;
  std::string message;
  Duration took{};
  bool sent = false;  // false: certainly no part of the request left this node
};

using Result = Expected<Response, Error>;
using Callback = std::function<void(Result)>;
using Ticket = StrongNumber<struct TicketTag>;

constexpr std::size_t kMaxHeaders = 64;
constexpr std::size_t kMaxHeaderBytes = 8 << 10;
constexpr std::size_t kMaxIdleConnections = 64;

// Redirects and proxies are never used. Connections are reused, but no request is sent twice.
// Deadlines include the time in which the machine was suspended.
// Ignores SIGPIPE in the whole process, because OpenSSL writes without MSG_NOSIGNAL.
class Client {
 public:
  // If `max_requests` are open, the next one fails with kUnreachable.
  explicit Client(std::size_t max_requests = 256);
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // The callback runs in a later drive(), never inside start().
  Ticket start(Request request, Callback callback);
  void cancel(Ticket ticket);  // its callback will not run

  // What a poll loop must wait for.
  struct Wait {
    int fd = -1;
    bool readable = false;
    bool writable = false;
  };
  std::vector<Wait> waits() const;
  // How long the poll loop may wait; nullopt: without limit. Round up to whole milliseconds, or the
  // loop spins.
  std::optional<Duration> timeout() const;
  // Handles all events and runs callbacks. Call it when a descriptor is ready or the timeout has
  // passed.
  void drive();
  // For tools and tests: runs until no request is open.
  void run_until_idle();

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace fluxpg::http
