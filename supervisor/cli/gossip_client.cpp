#include "supervisor/cli/gossip_client.hpp"

#include <time.h>

#include <algorithm>
#include <random>
#include <set>

#include "gossip/wire/codec.hpp"
#include "supervisor/daemon/status/status_messages.hpp"

namespace fluxpg::ctl {

namespace {

constexpr int kRoundTrips = 12;  // a handshake takes six, and there may be a second secret to try
constexpr Duration kLongestWait = seconds(15);
constexpr int kTickMs = 5;  // checks this often, because ZeroMQ does not signal the progress of a connection attempt
constexpr std::size_t kMaxSockets = 4096;

TimePoint boot_now() {
  timespec t{};
  ::clock_gettime(CLOCK_BOOTTIME, &t);
  return TimePoint(seconds(t.tv_sec) + Duration(t.tv_nsec));
}

}  // namespace

GossipClient::GossipClient(std::vector<net::CurveKeys> keys, std::string app, Duration patience)
    : app_(std::move(app)), patience_(patience), context_(kMaxSockets), random_(std::random_device()()) {
  config_.keys = std::move(keys);
  // These timeouts are longer than the program runs. Otherwise the handshake with a hung daemon would time
  // out, and look like a rejected secret.
  config_.waiting_age = config_.connect_timeout = config_.handshake_timeout = 2 * kLongestWait;
}

GossipClient::Daemon& GossipClient::daemon(const Endpoint& at) {
  auto& known = daemons_[at];
  if (!known) known = std::make_unique<Daemon>(*this, at);
  known->text.clear();
  return *known;
}

std::vector<Answer> GossipClient::ask(const std::vector<Endpoint>& daemons, const runtime::StatusRequest& request, std::size_t enough) {
  const auto may_answer = [this, asked = boot_now()](const Endpoint& at) { return boot_now() - asked < patience(*daemons_.at(at)); };
  const Nonce question = random_.nonce();
  const std::string frame = wire::encode(runtime::to_message(question, request));
  const std::set<Endpoint> each(daemons.begin(), daemons.end());  // a dead node and its replacement can have the same address
  for (const Endpoint& at : each) daemon(at).peer.send(frame);

  std::vector<Answer> answers, failures;
  std::vector<Endpoint> waiting(each.begin(), each.end());
  while (answers.size() < enough && std::ranges::any_of(waiting, may_answer)) {
    std::erase_if(waiting, [&](const Endpoint& at) {
      Answer answer{at, std::nullopt, ""};
      if (!progress(*daemons_.at(at), question, answer)) return false;
      if (!answer.reply) daemons_.erase(at);
      (answer.reply ? answers : failures).push_back(std::move(answer));
      return true;
    });
    wait();
  }
  for (const Endpoint& at : waiting) {
    failures.push_back({at, std::nullopt, why_silent(*daemons_.at(at), at)});
    daemons_.erase(at);
  }
  answers.insert(answers.end(), failures.begin(), failures.end());
  return answers;
}

bool GossipClient::progress(Daemon& daemon, const Nonce& question, Answer& answer) {
  const net::Peer::News news = daemon.peer.drive(boot_now());
  const std::string where = to_text(answer.from);
  for (const auto& parts : news.messages) {
    const auto message = wire::decode(parts.front());
    const auto* line = message ? std::get_if<gossip::StatusLine>(&*message) : nullptr;
    if (line == nullptr || line->question != question) continue;  // an answer to an earlier question
    daemon.text += line->text;
    if (line->following > 0) continue;
    answer.reply = runtime::reply_from_line(daemon.text);
    if (!answer.reply) answer.why = "The answer of " + where + " is cut off or not understood.";
    return true;
  }
  if (news.refused) {
    answer.why = where + " refuses the connection: no fluxpgd runs there, or its gossip port has another number.";
  } else if (daemon.counters.handshake_failed >= config_.keys.size() && config_.keys.front().reader_secret.empty()) {
    answer.why = where + " does not accept this CLUSTER_READER_KEY: `fluxpgctl reader-key` on a node prints the present one.";
  } else if (daemon.counters.handshake_failed >= config_.keys.size()) {
    answer.why = where + " does not accept this secret for the app " + app_ +
                 ": it is the nodes' CLUSTER_SECRET, or their POSTGRES_REPLICATION_PASSWORD if they have none.";
  } else if (news.lost) {
    answer.why = where + " closed the connection before it answered.";
  }
  return !answer.why.empty();
}

Duration GossipClient::patience(const Daemon& daemon) const {
  return std::min(patience_ + kRoundTrips * daemon.peer.round_trip(), kLongestWait);
}

std::string GossipClient::why_silent(const Daemon& daemon, const Endpoint& at) const {
  if (!daemon.peer.settled())
    return to_text(at) + " does not answer within " + (patience_ == kShortPatience ? "two seconds" : whole_seconds(patience_)) + ".";
  return to_text(at) + " accepts the secret, but does not answer: its fluxpgd hangs, or its version is older than this program.";
}

void GossipClient::wait() const {
  std::vector<const net::Socket*> sockets;
  for (const auto& [at, daemon] : daemons_) daemon->peer.add_sockets(sockets);
  net::wait_for(sockets, kTickMs);
}

}  // namespace fluxpg::ctl
