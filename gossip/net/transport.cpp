#include "gossip/net/transport.hpp"

#include <zmq.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "base/check.hpp"
#include "gossip/net/options.hpp"
#include "gossip/net/peer.hpp"
#include "gossip/net/routes.hpp"
#include "gossip/net/sockets.hpp"
#include "gossip/net/wakeup.hpp"
#include "gossip/net/zap_handler.hpp"

namespace fluxpg::net {
namespace {

// Each peer needs three sockets: its DEALER and both ends of its monitor. ZeroMQ releases closed
// sockets later, so there is room for twice as many.
std::size_t sockets_needed(std::size_t peers) {
  return 6 * peers + 16;
}

// How often drive() must run. Attempts to connect need the short period, because no descriptor
// signals the end of a pause between two attempts. When all peers are connected, only idle timeouts
// remain. The short period would then be a seventh of an idle daemon's work.
constexpr Duration kAttemptPeriod = milliseconds(100);
constexpr Duration kSettledPeriod = seconds(1);

std::string why_not(const Endpoint& listen, int error) {
  const std::string what = "gossip cannot listen on " + to_text(listen) + ": ";
  if (error == EADDRINUSE)
    return what + "another process has this port";
  if (error == EADDRNOTAVAIL || error == ENODEV)
    return what + "this machine does not have that address";
  return what + zmq_strerror(error);
}

}  // namespace

class Transport::Impl {
 public:
  Impl(TransportConfig config, OnMessage on_message, OnLost on_lost)
      : config_(std::move(config)),
        on_message_(std::move(on_message)),
        on_lost_(std::move(on_lost)),
        context_(sockets_needed(config_.max_peers)),
        zap_handler_(context_, config_.keys),
        router_(context_, ZMQ_ROUTER),
        routes_(config_.max_routes) {
    set_common_options(router_, config_);
    // A send reports that the connection is gone, instead of dropping the message.
    router_.set(ZMQ_ROUTER_MANDATORY, 1);
    router_.set(ZMQ_CURVE_SERVER, 1);
    router_.set(ZMQ_CURVE_SECRETKEY, config_.keys.front().server_secret);
    router_.set(ZMQ_ZAP_DOMAIN, kZapDomain);
    // Without HANDSHAKE_FAILED_AUTH, because drive() already counts the clients that zap_handler_
    // refuses.
    if (router_)
      monitor_ =
          Monitor(context_, router_,
                  ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL | ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL);
  }

  int bind() {
    if (!router_ || !zap_handler_.socket() || !monitor_.socket())
      return EMFILE;
    if (!is_ipv4(config_.listen.address))
      return EINVAL;
    wakeup_.set();  // a new socket gives no signal before its first check
    const std::string port = config_.listen.port == 0 ? "*" : std::to_string(config_.listen.port);
    return router_.bind("tcp://" + config_.listen.address + ":" + port);
  }

  void send(const gossip::Destination& to, const gossip::Message& message) {
    std::string frame = config_.codec.encode(message);
    if (frame.size() > config_.max_frame) {
      ++counters_.send_dropped;
    } else if (const auto* endpoint = std::get_if<Endpoint>(&to)) {
      send_to_peer(*endpoint, std::move(frame));
    } else {
      send_back(std::get<gossip::Route>(to), std::move(frame));
    }
  }

  void drive(TimePoint now) {
    wakeup_.clear();
    wait_for(sockets(), 0);
    counters_.auth_refused += zap_handler_.serve();
    while (monitor_.next())
      ++counters_.handshake_failed;
    read_router();
    drive_peers(now);
    deliver();
  }

  std::vector<int> descriptors() const {
    std::vector<int> result{wakeup_.descriptor()};
    for (const Socket* socket : sockets())
      result.push_back(socket->descriptor());
    return result;
  }

  Duration wait_at_most() const {
    const bool settled = std::all_of(peers_.begin(), peers_.end(),
                                     [](const auto& entry) { return entry.second.settled(); });
    return settled ? kSettledPeriod : kAttemptPeriod;
  }

  Endpoint listening() const {
    const std::string text = router_.last_endpoint();
    // Skips tcp://.
    const auto endpoint =
        endpoint_from_text(std::string_view(text).substr(std::min<std::size_t>(text.size(), 6)));
    return endpoint.value_or(config_.listen);
  }

  bool only_reads(gossip::Route route) const {
    const Way* way = routes_.find(route);
    if (way == nullptr)
      return true;  // the connection is gone, so nobody knows who asked
    const auto* incoming = std::get_if<Incoming>(way);
    return incoming != nullptr && incoming->only_reads;
  }

  Contact contact(const Endpoint& endpoint) const {
    const auto peer = peers_.find(endpoint);
    return peer == peers_.end() ? Contact::kNoAnswer : peer->second.contact();
  }

  const Counters& counters() const { return counters_; }

 private:
  std::vector<const Socket*> sockets() const {
    std::vector<const Socket*> result{&router_, &zap_handler_.socket(), &monitor_.socket()};
    for (const auto& [endpoint, peer] : peers_)
      peer.add_sockets(result);
    return result;
  }

  void send_to_peer(const Endpoint& endpoint, std::string frame) {
    // Other nodes announce these addresses, so only IPv4 is accepted. ZeroMQ would look up a name,
    // which is slow, and gives some characters a special meaning.
    if (!is_ipv4(endpoint.address) || endpoint.port == 0) {
      ++counters_.send_dropped;
      return;
    }
    auto peer = peers_.find(endpoint);
    if (peer == peers_.end()) {
      make_room();
      peer = peers_.try_emplace(endpoint, context_, config_, counters_, endpoint).first;
      wakeup_.set();
    }
    peer->second.send(std::move(frame));
    if (peer->second.has_unread())
      wakeup_.set();
  }

  void make_room() {
    if (peers_.size() < config_.max_peers)
      return;
    const auto longest_unused = std::min_element(
        peers_.begin(), peers_.end(),
        [](const auto& a, const auto& b) { return a.second.last_used() < b.second.last_used(); });
    peers_.erase(longest_unused);
  }

  void send_back(gossip::Route route, std::string frame) {
    const Way* way = routes_.find(route);
    if (way == nullptr) {
      ++counters_.stale_route;
    } else if (const auto* endpoint = std::get_if<Endpoint>(way)) {
      if (const auto peer = peers_.find(*endpoint); peer != peers_.end()) {
        peer->second.send(std::move(frame));
        if (peer->second.has_unread())
          wakeup_.set();
      } else {
        ++counters_.stale_route;
        routes_.forget(route);
      }
    } else {
      send_through_router(route, std::get<Incoming>(*way).routing_id, frame);
    }
  }

  void send_through_router(gossip::Route route, const std::string& routing_id,
                           const std::string& frame) {
    switch (router_.send({routing_id, frame})) {
      case Sent::kYes:
        ++counters_.sent;
        counters_.bytes_sent += frame.size();
        break;
      case Sent::kFull:
        ++counters_.send_dropped;
        break;
      case Sent::kNoRoute:
        ++counters_.stale_route;
        routes_.forget(route);
        break;
    }
    if (router_.readable())
      wakeup_.set();
  }

  void read_router() {
    for (std::size_t i = 0; i < config_.max_per_drive; ++i) {
      std::string sender;
      auto parts = router_.receive(&sender);
      if (!parts)
        return;
      const Way way = Incoming{std::move(parts->front()), sender != kNode};
      parts->erase(parts->begin());
      take(way, *parts);
    }
    wakeup_.set();  // more messages may wait, and ZeroMQ does not signal them again
  }

  void drive_peers(TimePoint now) {
    for (auto peer = peers_.begin(); peer != peers_.end();) {
      const Peer::News news = peer->second.drive(now);
      for (const auto& parts : news.messages)
        take(peer->first, parts);
      if (peer->second.has_unread())
        wakeup_.set();
      if (news.lost || news.refused)
        lost_.emplace_back(peer->first, news.refused);
      peer = now - peer->second.last_used() > config_.idle_close ? peers_.erase(peer)
                                                                 : std::next(peer);
    }
  }

  void take(const Way& way, const std::vector<std::string>& parts) {
    if (parts.size() != 1) {
      ++counters_.malformed["multipart"];
      return;
    }
    const std::string& frame = parts.front();
    ++counters_.received;
    counters_.bytes_received += frame.size();
    if (frame.size() > config_.max_frame) {
      ++counters_.malformed["oversized"];
      return;
    }
    auto message = config_.codec.decode(frame);
    const auto* incoming = std::get_if<Incoming>(&way);
    if (message && incoming != nullptr && incoming->only_reads &&
        !std::holds_alternative<gossip::StatusLine>(*message)) {
      ++counters_.malformed["reader"];
    } else if (message) {
      if (const auto* ping = std::get_if<gossip::Ping>(&*message)) {
        if (const auto peer = peers_.find(ping->reply_to); peer != peers_.end())
          peer->second.shorten_pause();
      }
      received_.emplace_back(routes_.number(way), std::move(*message));
    } else {
      ++counters_.malformed[std::string(message.error())];
    }
  }

  // Messages are collected first and delivered last, because callbacks may send, which can add or
  // remove peers.
  void deliver() {
    for (auto& [route, message] : std::exchange(received_, {}))
      on_message_(route, std::move(message));
    for (const auto& [endpoint, refused] : std::exchange(lost_, {}))
      on_lost_(endpoint, refused);
  }

  const TransportConfig config_;
  const OnMessage on_message_;
  const OnLost on_lost_;
  Counters counters_;
  Wakeup wakeup_;
  // Declared before all sockets, because its destructor waits until they are closed.
  Context context_;
  ZapHandler zap_handler_;
  Socket router_;
  Monitor monitor_;
  Routes routes_;
  std::map<Endpoint, Peer> peers_;
  std::vector<std::pair<gossip::Route, gossip::Message>> received_;
  std::vector<std::pair<Endpoint, bool>> lost_;
};

Expected<std::unique_ptr<Transport>, std::string> Transport::open(TransportConfig config,
                                                                  OnMessage on_message,
                                                                  OnLost on_lost) {
  CHECK(!config.keys.empty() && config.codec.encode && config.codec.decode &&
        config.max_peers > 0 && config.max_routes > 0);
  const Endpoint listen = config.listen;
  auto impl = std::make_unique<Impl>(std::move(config), std::move(on_message), std::move(on_lost));
  if (const int error = impl->bind(); error != 0)
    return unexpected(why_not(listen, error));
  return std::unique_ptr<Transport>(new Transport(std::move(impl)));
}

Transport::Transport(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Transport::~Transport() = default;

void Transport::send(const gossip::Destination& to, const gossip::Message& message) {
  impl_->send(to, message);
}
std::vector<int> Transport::descriptors() const {
  return impl_->descriptors();
}
Duration Transport::wait_at_most() const {
  return impl_->wait_at_most();
}
void Transport::drive(TimePoint now) {
  impl_->drive(now);
}
Endpoint Transport::listening() const {
  return impl_->listening();
}
bool Transport::only_reads(gossip::Route route) const {
  return impl_->only_reads(route);
}
Contact Transport::contact(const Endpoint& peer) const {
  return impl_->contact(peer);
}
const Counters& Transport::counters() const {
  return impl_->counters();
}

}  // namespace fluxpg::net
