// fluxpgctl over the gossip port, against real transports: answers, and the sentence for each failure.
#include "supervisor/cli/gossip_client.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <thread>

#include "gossip/wire/codec.hpp"
#include "supervisor/daemon/output/status/status_messages.hpp"
#include "tests/unit/gossip/net/station.hpp"

namespace fluxpg::cli {
namespace {

using daemon::StatusReply;
using daemon::StatusRequest;

constexpr const char* kSecret = "a secret of sixteen or more";
constexpr const char* kApp = "orders-db";

net::CurveKeys keys_of(const std::string& secret) { return net::curve_keys(*net::derive_master_key(secret, kApp)); }

// A daemon's gossip port that answers every question in the same way.
class Daemon {
 public:
  explicit Daemon(std::optional<StatusReply> reply, const std::string& secret = kSecret) : reply_(std::move(reply)) {
    net::TransportConfig config;
    config.listen = {"127.0.0.1", 0};
    config.keys = {keys_of(secret)};
    config.codec = {wire::encode, [](std::string_view frame) -> Expected<gossip::Message, std::string_view> {
                      auto message = wire::decode(frame);
                      if (!message) return unexpected(std::string_view("other"));
                      return std::move(*message);
                    }};
    auto opened = net::Transport::open(
        std::move(config), [this](gossip::Route route, const gossip::Message& message) { answer(route, message); },
        [](const Endpoint&, bool) {});
    transport_ = std::move(*opened);
    at_ = transport_->listening();
    thread_ = std::thread([this] {
      while (!stop_) {
        std::vector<pollfd> fds;
        for (const int fd : transport_->descriptors()) fds.push_back({fd, POLLIN, 0});
        ::poll(fds.data(), fds.size(), 5);
        transport_->drive(net::boot_now());
      }
    });
  }
  ~Daemon() {
    stop_ = true;
    thread_.join();
  }
  const Endpoint& at() const { return at_; }
  std::string last_verb() const { return verb_; }
  bool client_only_reads() const { return only_reads_; }

 private:
  void answer(gossip::Route route, const gossip::Message& message) {
    const auto& question = std::get<gossip::StatusLine>(message);
    only_reads_ = transport_->only_reads(route);
    verb_ = daemon::request_from_line(question.text)->verb;
    if (!reply_) return;
    for (const auto& part : daemon::to_messages(question.question, *reply_)) transport_->send(route, part);
  }
  std::optional<StatusReply> reply_;
  std::string verb_;
  bool only_reads_ = false;
  Endpoint at_;
  std::unique_ptr<net::Transport> transport_;
  std::atomic<bool> stop_ = false;
  std::thread thread_;
};

std::vector<Answer> ask(const std::vector<Endpoint>& daemons, std::size_t enough = 1) {
  GossipClient client({keys_of(kSecret)}, kApp);
  return client.ask(daemons, StatusRequest{"status", {}, false}, enough);
}

TEST(GossipClient, LongAnswerIsJoined) {
  const StatusReply reply{1, std::string(500'000, 'x') + "\n\x7f…"};
  Daemon daemon(reply);
  const auto answers = ask({daemon.at()});
  ASSERT_EQ(answers.size(), 1U);
  ASSERT_TRUE(answers[0].reply) << answers[0].reply.error();
  EXPECT_EQ(*answers[0].reply, reply);
  EXPECT_EQ(daemon.last_verb(), "status");
}

TEST(GossipClient, CanBeUsedRepeatedly) {
  Daemon daemon(StatusReply{0, "fine"});
  GossipClient client({keys_of(kSecret)}, kApp);
  for (int i = 0; i < 3; ++i) {
    const auto answers = client.ask({daemon.at()}, StatusRequest{"members", {}, false}, 1);
    EXPECT_TRUE(answers[0].reply) << answers[0].reply.error();
  }
}

TEST(GossipClient, TriesAllSecrets) {
  Daemon daemon(StatusReply{0, "fine"});
  GossipClient client({keys_of("the secret before the last"), keys_of(kSecret)}, kApp);
  const auto answers = client.ask({daemon.at()}, StatusRequest{"status", {}, false}, 1);
  EXPECT_TRUE(answers[0].reply) << answers[0].reply.error();
}

TEST(GossipClient, ReaderKeyIsRecognized) {
  Daemon daemon(StatusReply{0, "fine"});
  const auto ask_with = [&](const net::CurveKeys& keys) {
    GossipClient client({keys}, kApp);
    return client.ask({daemon.at()}, StatusRequest{"status", {}, false}, 1).front();
  };
  EXPECT_TRUE(ask_with(keys_of(kSecret)).reply);
  EXPECT_FALSE(daemon.client_only_reads());
  EXPECT_TRUE(ask_with(*net::keys_of_reader(net::reader_key(keys_of(kSecret)))).reply);
  EXPECT_TRUE(daemon.client_only_reads());
  EXPECT_EQ(ask_with(*net::keys_of_reader(net::reader_key(keys_of("an older secret")))).reply.error(),
            to_text(daemon.at()) + " does not accept this CLUSTER_READER_KEY: `fluxpgctl reader-key` on a node prints the present one.");
}

TEST(GossipClient, ReturnsAnswersBeforeFailures) {
  const net::Vacancy closed_port;
  Daemon one(StatusReply{0, "one"}), two(StatusReply{0, "two"});
  EXPECT_TRUE(ask({closed_port.endpoint(), one.at(), two.at()}).front().reply);
  const auto all = ask({closed_port.endpoint(), one.at(), two.at()}, 3);
  ASSERT_EQ(all.size(), 3U);
  EXPECT_TRUE(all[0].reply && all[1].reply);
  EXPECT_EQ(all[2].from, closed_port.endpoint());
}

TEST(GossipClient, RepeatedAddressIsAskedOnce) {
  const net::Vacancy closed_port;
  EXPECT_EQ(ask({closed_port.endpoint(), closed_port.endpoint()}, 2).size(), 1U);
}

TEST(GossipClient, EachFailureHasItsMessage) {
  const net::Vacancy closed_port;
  const net::DeafListener hung;
  Daemon other_secret(StatusReply{0, "fine"}, "quite another secret"), hanging(std::nullopt);
  const std::vector<std::pair<Endpoint, std::string>> cases = {
      {closed_port.endpoint(), " refuses the connection: no fluxpgd runs there, or its gossip port has another number."},
      {hung.endpoint(), " does not answer within two seconds."},
      {other_secret.at(),
       " does not accept this secret for the app orders-db: it is the nodes' CLUSTER_SECRET, or their "
       "POSTGRES_REPLICATION_PASSWORD if they have none."},
      {hanging.at(), " accepts the secret, but does not answer: its fluxpgd hangs."}};
  for (const auto& [at, why] : cases) {
    const auto answers = ask({at});
    ASSERT_EQ(answers.size(), 1U);
    EXPECT_FALSE(answers[0].reply);
    EXPECT_EQ(answers[0].reply.error(), to_text(at) + why);
  }
}

}  // namespace
}  // namespace fluxpg::cli
