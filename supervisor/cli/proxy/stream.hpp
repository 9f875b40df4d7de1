// A TCP connection that never blocks, with or without TLS.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/descriptor.hpp"
#include "base/endpoint.hpp"
#include "base/expected.hpp"
#include "base/time.hpp"

struct ssl_st;
struct ssl_ctx_st;

namespace fluxpg::proxy {

// The cluster's certificate authority. No other one is trusted, not even those of this machine.
using Authority = std::shared_ptr<ssl_ctx_st>;
// The error is one sentence.
Expected<Authority, std::string> load_authority(const std::string& file);

struct Handshake {
  std::string server_name = {};  // only chooses the certificate: that of any node is accepted
  std::string protocols = {};    // for ALPN, each after a byte with its length
  // Is asked a few times a second while the server is silent.
  std::function<bool()> is_given_up = [] { return false; };
};

struct ConnectError {
  std::string reason;
  // The server has shown a certificate that the authority has not signed.
  bool is_unverified = false;
};

class Stream {
 public:
  explicit Stream(Descriptor socket);
  static Expected<Stream, ConnectError> connect(const Endpoint& to, const Authority& authority,
                                                const Handshake& handshake, TimePoint deadline);

  // These two return the number of bytes, which is 0 if the stream is not ready. nullopt: the
  // connection has ended.
  std::optional<std::size_t> read_some(std::string& into, std::size_t most);
  std::optional<std::size_t> write_some(std::string_view bytes);

  // These two wait, and fail at the deadline.
  std::optional<std::string> read(std::size_t size, TimePoint deadline);
  bool write(std::string_view bytes, TimePoint deadline);

  // Resets the connection if its peer has stopped answering, and returns whether it has.
  bool abandon_if_dead();

  int descriptor() const { return socket_.get(); }

 private:
  std::optional<std::size_t> outcome_of_tls(int result) const;
  bool wait(short events, TimePoint deadline) const;

  Descriptor socket_;
  std::shared_ptr<ssl_st> tls_;
};

}  // namespace fluxpg::proxy
