#include "supervisor/cli/proxy/stream.hpp"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <tuple>

#include "base/check.hpp"
#include "base/tcp_silence.hpp"
#include "supervisor/cli/gossip_client.hpp"

namespace fluxpg::proxy {

namespace {

std::optional<std::size_t> outcome_of_call(ssize_t result) {
  if (result > 0)
    return static_cast<std::size_t>(result);
  return result < 0 && (errno == EAGAIN || errno == EINTR) ? std::optional<std::size_t>(0)
                                                           : std::nullopt;
}

void set_option(int socket, int level, int name, int value) {
  ::setsockopt(socket, level, name, &value, sizeof value);
}

}  // namespace

Expected<Authority, std::string> load_authority(const std::string& file) {
  Authority authority(SSL_CTX_new(TLS_client_method()), &SSL_CTX_free);
  CHECK(authority != nullptr);
  if (SSL_CTX_load_verify_locations(authority.get(), file.c_str(), nullptr) != 1) {
    const std::string why = ::access(file.c_str(), R_OK) != 0
                                ? std::strerror(errno)
                                : "it has no certificate in PEM format";
    return unexpected("The file of --ca cannot be used (" + why +
                      "): save what `fluxpgctl ca` prints in a node's container.");
  }
  SSL_CTX_set_verify(authority.get(), SSL_VERIFY_PEER, nullptr);
  SSL_CTX_set_min_proto_version(authority.get(), TLS1_2_VERSION);
  // Then a read never waits until the socket can be written, nor a write until it can be read.
  SSL_CTX_set_options(authority.get(), SSL_OP_NO_RENEGOTIATION);
  SSL_CTX_set_mode(authority.get(),
                   SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  return authority;
}

// A host that vanishes is noticed within 20 s, as by the nodes.
Stream::Stream(Descriptor socket) : socket_(std::move(socket)) {
  set_option(descriptor(), IPPROTO_TCP, TCP_NODELAY, 1);
  set_option(descriptor(), SOL_SOCKET, SO_KEEPALIVE, 1);
  set_option(descriptor(), IPPROTO_TCP, TCP_KEEPIDLE, 6);
  set_option(descriptor(), IPPROTO_TCP, TCP_KEEPINTVL, 2);
  set_option(descriptor(), IPPROTO_TCP, TCP_KEEPCNT, 5);
}

Expected<Stream, ConnectError> Stream::connect(const Endpoint& to, const Authority& authority,
                                               const Handshake& handshake, TimePoint deadline) {
  const auto failure = [](const char* reason) { return unexpected(ConnectError{reason}); };
  Stream stream(Descriptor(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)));
  sockaddr_in address{AF_INET, htons(to.port), {::inet_addr(to.address.c_str())}, {}};
  if (::connect(stream.descriptor(), reinterpret_cast<const sockaddr*>(&address), sizeof address) !=
          0 &&
      errno != EINPROGRESS)
    return failure(std::strerror(errno));
  const auto answers = [&](short events) {
    while (cli::boot_now() < deadline && !handshake.is_given_up()) {
      if (stream.wait(events, cli::boot_now() + milliseconds(200)))
        return true;
    }
    return false;
  };
  if (!answers(POLLOUT))
    return failure("no answer");
  int error = 0;
  socklen_t size = sizeof error;
  ::getsockopt(stream.descriptor(), SOL_SOCKET, SO_ERROR, &error, &size);
  if (error != 0)
    return failure(std::strerror(error));

  stream.tls_.reset(SSL_new(authority.get()), &SSL_free);
  SSL* const tls = stream.tls_.get();
  CHECK(tls != nullptr && SSL_set_fd(tls, stream.descriptor()) == 1);
  if (std::string name = handshake.server_name; !name.empty())
    SSL_ctrl(tls, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, name.data());
  const auto* protocols = reinterpret_cast<const unsigned char*>(handshake.protocols.data());
  CHECK(SSL_set_alpn_protos(tls, protocols, static_cast<unsigned>(handshake.protocols.size())) ==
        0);
  while (true) {
    ERR_clear_error();
    const int need = SSL_get_error(tls, SSL_connect(tls));
    if (need == SSL_ERROR_NONE)
      return stream;
    if (const long verdict = SSL_get_verify_result(tls); verdict != X509_V_OK)
      return unexpected(ConnectError{X509_verify_cert_error_string(verdict), true});
    if (need != SSL_ERROR_WANT_READ && need != SSL_ERROR_WANT_WRITE)
      return failure("the connection was closed");
    if (!answers(need == SSL_ERROR_WANT_READ ? POLLIN : POLLOUT))
      return failure("no answer");
  }
}

std::optional<std::size_t> Stream::outcome_of_tls(int result) const {
  if (result > 0)
    return static_cast<std::size_t>(result);
  const int need = SSL_get_error(tls_.get(), result);
  return need == SSL_ERROR_WANT_READ || need == SSL_ERROR_WANT_WRITE ? std::optional<std::size_t>(0)
                                                                     : std::nullopt;
}

std::optional<std::size_t> Stream::read_some(std::string& into, std::size_t most) {
  std::array<char, 16 << 10> bytes;  // one record of TLS
  const std::size_t wanted = std::min(most, bytes.size());
  ERR_clear_error();
  const auto size =
      tls_ ? outcome_of_tls(SSL_read(tls_.get(), bytes.data(), static_cast<int>(wanted)))
           : outcome_of_call(::recv(descriptor(), bytes.data(), wanted, 0));
  into.append(bytes.data(), size.value_or(0));
  return size;
}

std::optional<std::size_t> Stream::write_some(std::string_view bytes) {
  ERR_clear_error();
  return tls_ ? outcome_of_tls(SSL_write(tls_.get(), bytes.data(), static_cast<int>(bytes.size())))
              : outcome_of_call(::send(descriptor(), bytes.data(), bytes.size(), MSG_NOSIGNAL));
}

std::optional<std::string> Stream::read(std::size_t size, TimePoint deadline) {
  std::string bytes;
  while (bytes.size() < size) {
    const auto more = read_some(bytes, size - bytes.size());
    if (!more || (*more == 0 && !wait(POLLIN, deadline)))
      return std::nullopt;
  }
  return bytes;
}

bool Stream::write(std::string_view bytes, TimePoint deadline) {
  while (!bytes.empty()) {
    const auto sent = write_some(bytes);
    if (!sent || (*sent == 0 && !wait(POLLOUT, deadline)))
      return false;
    bytes.remove_prefix(*sent);
  }
  return true;
}

bool Stream::abandon_if_dead() {
  tcp_info info{};
  socklen_t size = sizeof info;
  ::getsockopt(descriptor(), IPPROTO_TCP, TCP_INFO, &info, &size);
  if (!has_stopped_answering(silence_from(info)))
    return false;
  // After a mere close(), the kernel could still deliver a statement whose client has had an error.
  const sockaddr nowhere{AF_UNSPEC, {}};
  std::ignore = ::connect(descriptor(), &nowhere, sizeof nowhere);
  return true;
}

bool Stream::wait(short events, TimePoint deadline) const {
  pollfd waited{descriptor(), events, 0};
  const std::int64_t left = to_ms(deadline - cli::boot_now());
  return left > 0 && ::poll(&waited, 1, static_cast<int>(left)) != 0;
}

}  // namespace fluxpg::proxy
