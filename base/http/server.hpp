// A small HTTP server for GET and HEAD on the caller's thread. It never waits for a client.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "base/endpoint.hpp"
#include "base/expected.hpp"
#include "base/time.hpp"

namespace fluxpg::http {

struct Visit {
  std::string path;  // decoded, without the query
  std::string host;  // the Host header; empty: none, or several
};

struct Page {
  int status = 200;
  std::string body = {};
  std::string type = "text/plain; charset=utf-8";
  std::map<std::string, std::string> headers = {};
};

class Server {
 public:
  using Handler = std::function<Page(const Visit&)>;
  using Admits = std::function<bool(const std::string& address)>;

  static constexpr std::size_t kMaxClients = 32;  // one more closes the oldest connection
  // Browsers send the cookies of all ports of localhost. A connection has twice as much memory.
  static constexpr std::size_t kMaxHeadBytes = 16 << 10;
  // From connecting to the last byte of the answer.
  static constexpr Duration kClientDeadline = seconds(30);

  // `where` has an IPv4 address, and port 0 takes a free one. A client that `admits` refuses is
  // disconnected unread.
  // The error is a reason, such as "Address already in use".
  static Expected<std::unique_ptr<Server>, std::string> open(const Endpoint& where, Handler handler,
                                                             Admits admits = {});
  virtual ~Server() = default;

  virtual std::uint16_t port() const = 0;
  // Readable when serve() has work, for a caller with a poll loop.
  virtual int descriptor() const = 0;
  // Waits at most `wait` for work or a signal, does what is possible at once, and returns. The
  // handler runs inside.
  virtual void serve(Duration wait) = 0;
};

// Reads the value of --listen: "ADDRESS:PORT", "PORT" for loopback, or ":PORT" for all addresses.
// The error is a sentence.
Expected<Endpoint, std::string> listen_endpoint(const std::string& text);

}  // namespace fluxpg::http
