#include "supervisor/cli/gossip_client.hpp"

#include <time.h>

#include <algorithm>
#include <random>
#include <utility>

#include "gossip/wire/codec.hpp"
#include "supervisor/daemon/output/status/status_messages.hpp"

namespace fluxpg::cli {

namespace {

constexpr int kRoundTrips = 12;  // a handshake takes six, and there may be a second secret to try
constexpr Duration kLongestWait = seconds(15);
// Checks this often, because ZeroMQ does not signal the progress of a connection attempt.
constexpr int kTickMs = 5;
constexpr int kSettledTickMs = 100;
constexpr std::size_t kMaxSockets = 4096;

}  // namespace

TimePoint boot_now() {
  timespec t{};
  ::clock_gettime(CLOCK_BOOTTIME, &t);
  return TimePoint(seconds(t.tv_sec) + Duration(t.tv_nsec));
}

WallPoint wall_now() {
  return WallPoint(std::chrono::system_clock::now().time_since_epoch());
}

GossipClient::GossipClient(std::vector<net::CurveKeys> keys, std::string app, Duration patience)
    : app_(std::move(app)),
      patience_(patience),
      context_(kMaxSockets),
      random_(std::random_device()()) {
  config_.keys = std::move(keys);
  // These timeouts are longer than the program runs. Otherwise the handshake with a hung daemon
  // would time out, and look like a rejected secret.
  config_.waiting_age = config_.connect_timeout = config_.handshake_timeout = 2 * kLongestWait;
}

void GossipClient::send(const Endpoint& to, const daemon::StatusRequest& request) {
  // A connection that broke while it was idle must not fail this request.
  wait({});
  progress_all();
  auto& daemon = daemons_[to];
  if (!daemon)
    daemon = std::make_unique<Daemon>(*this, to);
  const Nonce question = random_.nonce();
  daemon->open[question] = {request, boot_now(), ""};
  daemon->peer.send(wire::encode(daemon::to_message(question, request)));
}

std::vector<Answer> GossipClient::collect(Duration at_most) {
  const TimePoint until = boot_now() + at_most;
  wait({});
  for (progress_all(); ended_.empty() && boot_now() < until; progress_all())
    wait(until - boot_now());
  return std::exchange(ended_, {});
}

void GossipClient::progress_all() {
  std::erase_if(daemons_,
                [this](const auto& entry) { return !progress(*entry.second, entry.first); });
}

bool GossipClient::progress(Daemon& daemon, const Endpoint& at) {
  const net::Peer::News news = daemon.peer.drive(boot_now());
  for (const auto& parts : news.messages) {
    const auto message = wire::decode(parts.front());
    const auto* line = message ? std::get_if<gossip::StatusLine>(&*message) : nullptr;
    if (line == nullptr || !daemon.open.contains(line->question))
      continue;  // an answer to an earlier question
    Question& question = daemon.open.at(line->question);
    question.text += line->text;
    question.heard = boot_now();
    if (line->following > 0 && question.text.size() <= daemon::kMaxReplyBytes)
      continue;
    Reply reply = unexpected("The answer of " + to_text(at) + " is cut off or not understood.");
    if (auto understood = daemon::reply_from_line(question.text))
      reply = std::move(*understood);
    ended_.push_back({at, std::move(reply), question.request});
    daemon.open.erase(line->question);
  }
  const std::string why = fault(daemon, at, news);
  if (why.empty())
    return true;
  const bool is_of_other_secret = daemon.counters.handshake_failed >= config_.keys.size();
  for (const auto& [nonce, question] : daemon.open)
    ended_.push_back({at, unexpected(why), question.request, boot_now(), is_of_other_secret});
  return false;
}

std::string GossipClient::fault(const Daemon& daemon, const Endpoint& at,
                                const net::Peer::News& news) const {
  const std::string where = to_text(at);
  if (news.refused)
    return where +
           " refuses the connection: no fluxpgd runs there, or its gossip port has another number.";
  if (daemon.counters.handshake_failed >= config_.keys.size() &&
      config_.keys.front().reader_secret.empty())
    return where +
           " does not accept this CLUSTER_READER_KEY: `fluxpgctl reader-key` on a node prints the "
           "present one.";
  if (daemon.counters.handshake_failed >= config_.keys.size()) {
    return where + " does not accept this secret for the app " + app_ +
           ": it is the nodes' CLUSTER_SECRET, or their POSTGRES_REPLICATION_PASSWORD if they have "
           "none.";
  }
  if (news.lost)
    return where + " closed the connection before it answered.";
  const auto overdue = [&](const auto& entry) {
    return boot_now() - entry.second.heard >= patience(daemon);
  };
  return std::ranges::any_of(daemon.open, overdue) ? why_silent(daemon, at) : "";
}

Duration GossipClient::patience(const Daemon& daemon) const {
  return std::min(patience_ + kRoundTrips * daemon.peer.round_trip(), kLongestWait);
}

std::string GossipClient::why_silent(const Daemon& daemon, const Endpoint& at) const {
  if (!daemon.peer.settled())
    return to_text(at) + " does not answer within " +
           (patience_ == kShortPatience ? "two seconds" : whole_seconds(patience_)) + ".";
  return to_text(at) + " accepts the secret, but does not answer: its fluxpgd hangs.";
}

void GossipClient::wait(Duration at_most) const {
  std::vector<const net::Socket*> sockets;
  for (const auto& [at, daemon] : daemons_)
    daemon->peer.add_sockets(sockets);
  const bool settled =
      std::ranges::all_of(daemons_, [](const auto& entry) { return entry.second->peer.settled(); });
  const std::int64_t left = std::chrono::ceil<milliseconds>(at_most).count();
  net::wait_for(sockets, static_cast<int>(std::clamp<std::int64_t>(
                             left, 0, settled ? kSettledTickMs : kTickMs)));
}

}  // namespace fluxpg::cli
