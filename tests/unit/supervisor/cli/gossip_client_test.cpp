// fluxpgctl over the gossip port, against real transports: answers, and the sentence for each failure.
#include "supervisor/cli/gossip_client.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <thread>

#include "gossip/wire/codec.hpp"
#include "supervisor/cli/all_nodes.hpp"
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

std::vector<Answer> ask(GossipClient& client, const Endpoint& at, const std::string& verb = "status") {
  client.send(at, StatusRequest{verb, {}, false});
  return client.collect(minutes(1));
}

std::vector<Answer> ask(const Endpoint& at) {
  GossipClient client({keys_of(kSecret)}, kApp);
  return ask(client, at);
}

AllNodes nodes_at(const std::vector<Endpoint>& daemons) {
  Target target{"", "", kApp};
  for (const Endpoint& at : daemons) target.connect += to_text(at) + ",";
  ::setenv("CLUSTER_SECRET", kSecret, 1);
  auto nodes = AllNodes::open(target);
  ::unsetenv("CLUSTER_SECRET");
  return std::move(nodes).value();
}

TEST(GossipClient, LongAnswerIsJoined) {
  const StatusReply reply{1, std::string(500'000, 'x') + "\n\x7f…"};
  Daemon daemon(reply);
  const auto answers = ask(daemon.at());
  ASSERT_EQ(answers.size(), 1U);
  ASSERT_TRUE(answers[0].reply) << answers[0].reply.error();
  EXPECT_EQ(*answers[0].reply, reply);
  EXPECT_EQ(daemon.last_verb(), "status");
}

TEST(GossipClient, CanBeUsedRepeatedly) {
  Daemon daemon(StatusReply{0, "fine"});
  GossipClient client({keys_of(kSecret)}, kApp);
  for (int i = 0; i < 3; ++i) {
    const auto answers = ask(client, daemon.at(), "members");
    EXPECT_TRUE(answers[0].reply) << answers[0].reply.error();
  }
}

TEST(GossipClient, TriesAllSecrets) {
  Daemon daemon(StatusReply{0, "fine"});
  GossipClient client({keys_of("the secret before the last"), keys_of(kSecret)}, kApp);
  const auto answers = ask(client, daemon.at());
  EXPECT_TRUE(answers[0].reply) << answers[0].reply.error();
}

TEST(GossipClient, ReaderKeyIsRecognized) {
  Daemon daemon(StatusReply{0, "fine"});
  const auto ask_with = [&](const net::CurveKeys& keys) {
    GossipClient client({keys}, kApp);
    return ask(client, daemon.at()).front();
  };
  EXPECT_TRUE(ask_with(keys_of(kSecret)).reply);
  EXPECT_FALSE(daemon.client_only_reads());
  EXPECT_TRUE(ask_with(*net::keys_of_reader(net::reader_key(keys_of(kSecret)))).reply);
  EXPECT_TRUE(daemon.client_only_reads());
  EXPECT_EQ(ask_with(*net::keys_of_reader(net::reader_key(keys_of("an older secret")))).reply.error(),
            to_text(daemon.at()) + " does not accept this CLUSTER_READER_KEY: `fluxpgctl reader-key` on a node prints the present one.");
}

TEST(AllNodes, AnswerWinsOverFailure) {
  const net::Vacancy closed_port;
  Daemon one(StatusReply{0, "one"}), two(StatusReply{0, "two"});
  EXPECT_TRUE(nodes_at({closed_port.endpoint(), one.at(), two.at()}).ask_one(status_as_json()).reply);
  const auto all = nodes_at({closed_port.endpoint(), one.at(), two.at()}).ask_each_address(status_as_json());
  ASSERT_EQ(all.size(), 3U);
  for (const Answer& answer : all) EXPECT_EQ(answer.reply.has_value(), answer.from != closed_port.endpoint());
}

TEST(AllNodes, RepeatedAddressIsAskedOnce) {
  const net::Vacancy closed_port;
  EXPECT_EQ(nodes_at({closed_port.endpoint(), closed_port.endpoint()}).ask_each_address(status_as_json()).size(), 1U);
}

TEST(AllNodes, OnlyAQuestionTurnsToAnotherDaemon) {
  std::optional<Daemon> one(std::in_place, StatusReply{0, "one"}), two(std::in_place, StatusReply{0, "two"});
  AllNodes nodes = nodes_at({one->at(), two->at()});
  const StatusRequest change{"restart", {}};
  EXPECT_FALSE(nodes.ask_one(change).reply) << "no daemon is chosen yet";
  const Endpoint chosen = nodes.ask_one(status_as_json()).from;
  EXPECT_EQ(nodes.ask_one(change).from, chosen);
  (chosen == one->at() ? one : two).reset();
  EXPECT_FALSE(nodes.ask_one(change).reply);
  EXPECT_TRUE(nodes.ask_one({"members", {}}).reply);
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
    const auto answers = ask(at);
    ASSERT_EQ(answers.size(), 1U);
    EXPECT_FALSE(answers[0].reply);
    EXPECT_EQ(answers[0].reply.error(), to_text(at) + why);
  }
}

}  // namespace
}  // namespace fluxpg::cli
