// Sends requests to daemons over their gossip ports. The client knows the cluster's secret, but
// never becomes a member.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "base/expected.hpp"
#include "base/random.hpp"
#include "gossip/net/peer.hpp"
#include "supervisor/cli/connection.hpp"

namespace fluxpg::cli {

TimePoint boot_now();
WallPoint wall_now();

// The answer of one daemon.
struct Answer {
  Endpoint from;
  Reply reply = unexpected("");
  daemon::StatusRequest request = {};  // what was asked
  TimePoint arrived = boot_now();
  bool is_of_other_secret = false;  // the handshake has failed with each key

  // As unix time.
  std::int64_t arrived_ms() const { return unix_ms(wall_now() - (boot_now() - arrived)); }
};

// With a silent node, fluxpgctl must end within 2 s, and deriving the keys takes a part of that.
constexpr Duration kShortPatience = milliseconds(1500);
constexpr Duration kPatienceOnFlux = seconds(5);  // its hosts are far away, and lose packets

class GossipClient {
 public:
  // `keys`: one entry per secret that may be the right one. A distant daemon gets `patience` and
  // the time for its round trips.
  GossipClient(std::vector<net::CurveKeys> keys, std::string app,
               Duration patience = kShortPatience);

  // Returns at once. collect() later returns one Answer for the request.
  void send(const Endpoint& to, const daemon::StatusRequest& request);
  // Returns as soon as a request has been answered or has failed, at the latest after `at_most`.
  std::vector<Answer> collect(Duration at_most);

 private:
  struct Question {
    daemon::StatusRequest request;
    TimePoint heard;   // when it was sent, or when the last part of its answer arrived
    std::string text;  // the parts so far
  };
  // A connection, which stays open for the next request, and its unanswered requests.
  struct Daemon {
    explicit Daemon(GossipClient& client, const Endpoint& at)
        : peer(client.context_, client.config_, counters, at) {}
    net::Counters counters;
    net::Peer peer;
    std::map<Nonce, Question> open;
  };
  // Moves complete answers to `ended_`. False if the connection has failed, and with it all its
  // requests.
  bool progress(Daemon& daemon, const Endpoint& at);
  void progress_all();
  std::string fault(const Daemon& daemon, const Endpoint& at, const net::Peer::News& news) const;
  Duration patience(const Daemon& daemon) const;
  std::string why_silent(const Daemon& daemon, const Endpoint& at) const;
  void wait(Duration at_most) const;

  std::string app_;
  Duration patience_;
  net::TransportConfig config_;
  net::Context context_;
  Random random_;
  std::map<Endpoint, std::unique_ptr<Daemon>> daemons_;
  std::vector<Answer> ended_;
};

}  // namespace fluxpg::cli
