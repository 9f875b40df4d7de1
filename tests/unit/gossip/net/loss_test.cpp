// Lost, refusing, silent and missing peers: what is reported, how fast, and at what cost.
#include <signal.h>
#include <sys/wait.h>

#include "tests/unit/gossip/net/station.hpp"

namespace fluxpg::net {
namespace {

TEST(Loss, ClosedPortIsReportedAsRefused) {
  Station a;
  const Vacancy vacancy;
  const Endpoint down = vacancy.endpoint();
  a.send(down, "hello");
  ASSERT_TRUE(drive_until({&a}, [&] { return !a.lost.empty(); }));
  EXPECT_EQ(a.lost.front(), std::make_pair(down, true));
}

TEST(Loss, AttemptsBecomeRarer) {
  Station a;
  const Vacancy vacancy;
  const Endpoint down = vacancy.endpoint();
  const TimePoint start = boot_now();
  a.send(down, "hello");
  ASSERT_TRUE(drive_until({&a}, [&] { return a.losses(down, true) >= 5; }));
  // Attempts start after 0, 20, 60, 140 and 240 ms, because the wait doubles from 20 ms to 100 ms.
  EXPECT_GE(to_ms(boot_now() - start), 240);
  EXPECT_EQ(a.lost.size(), 5U);
}

TEST(Loss, KilledProcessIsLostThenRefused) {
  int ready[2];
  ASSERT_EQ(::pipe(ready), 0);
  const Vacancy vacancy;
  const Endpoint b = vacancy.endpoint();
  // Fork before this process creates a ZeroMQ context, because a context does not survive a fork.
  const pid_t child = ::fork();
  ASSERT_GE(child, 0);
  if (child == 0) {
    TransportConfig config = test_config();
    config.listen = b;
    Station echo(config);
    echo.echoes = true;
    if (::write(ready[1], "!", 1) != 1) ::_exit(1);
    drive_until(
        {&echo}, [] { return false; }, 20, seconds(50));
    ::_exit(0);
  }
  char byte = 0;
  ASSERT_EQ(::read(ready[0], &byte, 1), 1);
  Station a;
  a.send(b, "hello");
  EXPECT_TRUE(drive_until({&a}, [&] { return a.heard("echo of hello"); }));
  const TimePoint killed = boot_now();
  ::kill(child, SIGKILL);
  EXPECT_TRUE(drive_until({&a}, [&] { return a.losses(b, false) == 1; }));
  const Duration until_lost = boot_now() - killed;
  EXPECT_TRUE(drive_until({&a}, [&] { return a.losses(b, true) >= 1; }));
  const Duration until_refused = boot_now() - killed;
  EXPECT_LT(until_lost, seconds(10));  // measured: 1 ms; other signs of the loss would take 20 s
  EXPECT_LT(until_refused, seconds(15));
  EXPECT_EQ(a.lost.front(), std::make_pair(b, false));
  RecordProperty("lost_us", static_cast<int>(until_lost.count() / 1000));
  RecordProperty("refused_us", static_cast<int>(until_refused.count() / 1000));
  ::waitpid(child, nullptr, 0);
  ::close(ready[0]);
  ::close(ready[1]);
}

TEST(Loss, ReturnedPeerIsReached) {
  const Vacancy vacancy;
  Station a;
  TransportConfig config = test_config();
  config.listen = vacancy.endpoint();
  {
    Station b(config);
    a.send(config.listen, "one");
    ASSERT_TRUE(drive_until({&a, &b}, [&] { return b.heard("one"); }));
  }
  ASSERT_TRUE(drive_until({&a}, [&] { return a.losses(config.listen, true) >= 2; }));
  EXPECT_EQ(a.losses(config.listen, false), 1U);
  Station b(config);
  a.send(config.listen, "two");
  EXPECT_TRUE(drive_until({&a, &b}, [&] { return b.heard("two"); }));
}

TEST(Loss, PingOfReturnedPeerEndsThePause) {
  const Vacancy vacancy;
  TransportConfig patient = test_config();
  patient.reconnect_max = minutes(1);
  patient.codec.decode = [sender = vacancy.endpoint()](std::string_view) -> Expected<gossip::Message, std::string_view> {
    gossip::Ping ping;
    ping.reply_to = sender;
    return ping;
  };
  Station a(patient);
  a.send(vacancy.endpoint(), "lost");
  // The clock of `a` is moved by hand, and stands still afterwards, so no pause can end by itself.
  TimePoint now = boot_now();
  for (std::size_t failures = 1; failures <= 8; ++failures) {
    now += seconds(5);
    ASSERT_TRUE(drive_until(
        {}, [&] { return a.transport->drive(now), a.lost.size() == failures; }, 1));
  }
  now += seconds(1);  // of a pause of 2.56 s
  TransportConfig config = test_config();
  config.listen = vacancy.endpoint();
  Station b(config);
  a.send(config.listen, "probe");
  b.send(a.endpoint(), "back");
  EXPECT_TRUE(drive_until(
      {&b}, [&] { return a.transport->drive(now), b.heard("probe"); }, 1, seconds(10)));
}

TEST(Loss, SilentListenerBlocksNoOtherPeer) {
  TransportConfig config = test_config();
  config.handshake_timeout = milliseconds(100);
  Station a(config), c;
  c.echoes = true;
  const DeafListener stopped;
  a.send(stopped.endpoint(), "hello?");
  a.send(c.endpoint(), "hello");
  ASSERT_TRUE(drive_until({&a, &c}, [&] { return a.heard("echo of hello"); }));
  ASSERT_TRUE(drive_until({&a, &c}, [&] { return a.counters().handshake_failed >= 3; }));
  EXPECT_EQ(a.inbox.size(), 1U);
  EXPECT_TRUE(a.lost.empty());  // silence is neither a refusal nor a loss
  EXPECT_EQ(a.counters().sent, 1U);
}

TEST(Loss, DescriptorsAnnounceNextAttempt) {
  Station a(test_config({1, 2}));
  const DeafListener rude;
  a.send(rude.endpoint(), "hello?");
  a.transport->drive(boot_now());
  ASSERT_TRUE(rude.hang_up_on_the_next());
  const auto failed = [&](std::uint64_t times) {
    return drive_until(
        {&a}, [&] { return a.counters().handshake_failed == times; }, kNoTick);
  };
  EXPECT_TRUE(failed(1));
  ASSERT_TRUE(rude.has_caller());
  ASSERT_TRUE(rude.hang_up_on_the_next());  // the second key is tried at once
  EXPECT_TRUE(failed(2));
}

TEST(Loss, LostHostIsNotRefused) {
  TransportConfig config = test_config();
  config.connect_timeout = milliseconds(100);
  Station a(config);
  const DeafListener vanished(true);
  const Vacancy vacancy;
  const Endpoint down = vacancy.endpoint();
  a.send(vanished.endpoint(), "hello?");
  a.send(down, "hello?");
  // Nine refusals take more than 600 ms. In that time, at least two attempts to reach the lost host
  // have timed out.
  ASSERT_TRUE(drive_until({&a}, [&] { return a.losses(down, true) >= 9; }));
  EXPECT_EQ(a.lost.size(), a.losses(down, true));
}

TEST(Loss, MessagesToDeadPeerAreDropped) {
  Station a;
  const Vacancy vacancy;
  const Endpoint down = vacancy.endpoint();
  constexpr std::uint64_t kMany = 20000;
  for (std::uint64_t i = 0; i < kMany; ++i) a.send(down, std::string(1000, 'x'));
  EXPECT_EQ(a.counters().send_dropped, kMany - TransportConfig{}.max_waiting);
  // Messages that wait longer than `waiting_age` are dropped, too.
  a.transport->drive(boot_now());
  a.transport->drive(boot_now() + seconds(30));
  EXPECT_EQ(a.counters().send_dropped, kMany);
  EXPECT_EQ(a.counters().sent, 0U);
}

TEST(Loss, SlowReaderHasLimitedQueue) {
  Station a, b;
  a.send(b.endpoint(), "hello");
  ASSERT_TRUE(drive_until({&a, &b}, [&] { return b.heard("hello"); }));
  const std::string text(60000, 'x');
  // B does not read. Its queue, the system's buffers and a's queue fill up. Then further messages
  // are dropped.
  const bool dropped = drive_until({&a}, [&] {
    for (int i = 0; i < 100; ++i) a.send(b.endpoint(), text);
    return a.counters().send_dropped >= 200;
  });
  ASSERT_TRUE(dropped);
  EXPECT_LT(a.counters().bytes_sent, 100U * 1024 * 1024);
  EXPECT_TRUE(a.lost.empty());
}

}  // namespace
}  // namespace fluxpg::net
