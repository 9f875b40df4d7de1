// Sends requests to daemons over their gossip ports. The client knows the cluster's secret, but never becomes a member.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "base/expected.hpp"
#include "base/random.hpp"
#include "gossip/net/peer.hpp"
#include "supervisor/daemon/status/status_protocol.hpp"

namespace fluxpg::ctl {

// The answer of one daemon. Without one, `why` says in one sentence what went wrong.
struct Answer {
  Endpoint from;
  std::optional<runtime::StatusReply> reply;
  std::string why;
};

// With a silent node, fluxpgctl must end within 2 s, and deriving the keys takes a part of that.
constexpr Duration kShortPatience = milliseconds(1500);
constexpr Duration kPatienceOnFlux = seconds(5);  // its hosts are far away, and lose packets

class GossipClient {
 public:
  // `keys`: one entry per secret that may be the right one. A distant daemon gets `patience` and the time for its round trips.
  GossipClient(std::vector<net::CurveKeys> keys, std::string app, Duration patience = kShortPatience);

  // Asks all daemons at once. Returns when `enough` of them have answered, when each has answered or failed, or when the time is up.
  // The result has the answers in the order of their arrival, then the failures.
  std::vector<Answer> ask(const std::vector<Endpoint>& daemons, const runtime::StatusRequest& request, std::size_t enough);

 private:
  // A connection, which stays open for the next request, and the received parts of the current answer.
  struct Daemon {
    explicit Daemon(GossipClient& client, const Endpoint& at) : peer(client.context_, client.config_, counters, at) {}
    net::Counters counters;
    net::Peer peer;
    std::string text;
  };
  Daemon& daemon(const Endpoint& at);
  // True if the answer is complete, or the request has failed.
  bool progress(Daemon& daemon, const Nonce& question, Answer& answer);
  Duration patience(const Daemon& daemon) const;
  std::string why_silent(const Daemon& daemon, const Endpoint& at) const;
  void wait() const;

  std::string app_;
  Duration patience_;
  net::TransportConfig config_;
  net::Context context_;
  Random random_;
  std::map<Endpoint, std::unique_ptr<Daemon>> daemons_;
};

}  // namespace fluxpg::ctl
