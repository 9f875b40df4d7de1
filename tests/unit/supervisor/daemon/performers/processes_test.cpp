#include "supervisor/daemon/probes/processes.hpp"

#include <gtest/gtest.h>

#include <deque>

#include "supervisor/daemon/clients/patroni_client.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/interfaces.hpp"
#include "supervisor/daemon/performers/etcd/etcd_process.hpp"
#include "supervisor/daemon/performers/postgres/patroni_process.hpp"
#include "supervisor/daemon/performers/proxy/haproxy_process.hpp"
#include "tests/unit/supervisor/daemon/os/scratch.hpp"

namespace fluxpg::daemon {
namespace {

using supervisor::Process;

// A replacement for supervisord. It records calls, and answers when the test calls deliver().
class FakeControl final : public ProcessControl {
 public:
  void programs(OnPrograms done) override {
    waiting_.push_back([this, done] { done(reachable ? Expected<Programs, RpcError>(state) : unexpected(RpcError{0, "no answer"})); });
  }
  void start(const std::string& program, OnDone done) override {
    note("start " + program, program, Process::State::kRunning, kAlreadyStarted, done);
  }
  void stop(const std::string& program, OnDone done) override { note("stop " + program, program, after_stop, kNotRunning, done); }
  void signal(const std::string& program, const std::string& name, OnDone done) override {
    calls.push_back(name + " " + program);
    waiting_.push_back([done] { done(true); });
  }
  void deliver() {
    while (!waiting_.empty()) {
      const auto next = std::move(waiting_.front());
      waiting_.pop_front();
      next();
    }
  }

  Programs state = {{kEtcdProgram, {Process::State::kStopped, 0}}, {kPatroniProgram, {Process::State::kStopped, 0}}};
  Process::State after_stop = Process::State::kStopped;
  bool reachable = true;
  std::vector<std::string> calls;

 private:
  void note(const std::string& call, const std::string& program, Process::State to, int fault_if_there, const OnDone& done) {
    calls.push_back(call);
    waiting_.push_back([this, program, to, fault_if_there, done] {
      if (!reachable) return done(unexpected(RpcError{0, "no answer"}));
      const bool there = state[program].state == to;
      state[program].state = to;
      done(there ? Expected<bool, RpcError>(unexpected(RpcError{fault_if_there, "already"})) : Expected<bool, RpcError>(true));
    });
  }
  std::deque<std::function<void()>> waiting_;
};

class Processes : public testing::Test {
 protected:
  Processes() {
    settings_.etcd_data_dir = scratch_ / "etcd-data";
    settings_.etcd_config_file = scratch_ / "etc/etcd.yml";
    settings_.etcd_tls_dir = scratch_ / "tls";
    settings_.patroni_config_file = scratch_ / "etc/patroni.yml";
    settings_.haproxy_config_file = scratch_ / "servers.cfg";
    settings_.postgres_data_dir = scratch_ / "pg";
    settings_.superuser_password = settings_.replication_password = "pw";
    std::filesystem::create_directories(settings_.etcd_data_dir + "/member/wal");
    scratch_.write("etcd-data/member/wal/0.wal", "x");
  }
  void advance(Duration by) {
    now_.boot += by;
    timers_.run(now_.boot);
    control_.deliver();
  }
  bool data_in_place() const { return has_etcd_data(settings_.etcd_data_dir).value(); }

  test::Scratch scratch_;
  Settings settings_;
  Log log_{"error", "", {}};
  http::Client http_;
  Timers timers_;
  Now now_{TimePoint(seconds(100)), SteadyPoint{}, wall_from_unix_ms(1'795'430'560'000)};
  std::vector<supervisor::Input> fed_;
  Context context_{
      settings_, log_, http_, timers_, [this] { return now_; }, [this](supervisor::Input input) { fed_.push_back(std::move(input)); }};
  FakeControl control_;
  Self self_{"n-01", "node-1", "198.18.0.11", "198.18.0.11"};
  EtcdProcess etcd_{context_, control_, self_};
  PatroniProcess patroni_{context_, control_, self_};
};

supervisor::RunEtcd run_etcd() {
  return {"node-1", "https://n-01:2380", "https://n-01:2379", {{"node-1", "https://n-01:2380"}}, true, "token"};
}

TEST_F(Processes, EtcdIsConfiguredBeforeItIsStarted) {
  etcd_.handle(run_etcd());
  EXPECT_NE(scratch_.read("etc/etcd.yml").find("https://n-01:2380"), std::string::npos);
  control_.deliver();
  EXPECT_EQ(control_.calls, std::vector<std::string>{"start etcd"});
}

TEST_F(Processes, EtcdDataIsMovedAfterStop) {
  control_.state[kEtcdProgram].state = Process::State::kRunning;
  control_.after_stop = Process::State::kRunning;  // etcd takes some time to stop
  etcd_.handle(supervisor::StopEtcd{"removed"});
  etcd_.handle(supervisor::ArchiveEtcdData{});
  etcd_.handle(run_etcd());
  control_.deliver();
  advance(seconds(1));
  EXPECT_TRUE(data_in_place());
  EXPECT_EQ(control_.calls, std::vector<std::string>{"stop etcd"});
  control_.state[kEtcdProgram] = {Process::State::kExited, 0};
  advance(seconds(1));
  EXPECT_FALSE(data_in_place());
  EXPECT_TRUE(has_etcd_data(aside_name(settings_.etcd_data_dir, now_.wall, "removed-from-cluster")).value());
  EXPECT_EQ(control_.calls, (std::vector<std::string>{"stop etcd", "start etcd"}));
}

TEST_F(Processes, RestoredEtcdWaitsUntilPatroniHasEnded) {
  std::filesystem::create_directories(settings_.etcd_data_dir + ".restored-token");
  control_.state[kPatroniProgram].state = control_.after_stop = Process::State::kRunning;
  etcd_.handle(supervisor::RestoreEtcd{run_etcd(), "recovered"});
  control_.deliver();
  control_.state[kEtcdProgram].state = control_.after_stop = Process::State::kStopped;
  advance(seconds(20));
  EXPECT_TRUE(data_in_place());
  EXPECT_TRUE(fed_.empty());
  control_.state[kPatroniProgram].state = Process::State::kStopped;
  advance(seconds(1));
  ASSERT_EQ(fed_.size(), 1U);
  EXPECT_EQ(std::get<supervisor::EtcdRestored>(fed_.front()).error, "");
  EXPECT_FALSE(data_in_place());
}

TEST_F(Processes, NumberOfOldDirectoriesIsLimited) {
  control_.state[kEtcdProgram] = {Process::State::kExited, 0};
  for (std::size_t i = 0; i < kMostAside; ++i) {
    std::filesystem::create_directories(aside_name(settings_.etcd_data_dir, now_.wall, "reason " + std::to_string(i)));
  }
  etcd_.handle(supervisor::ArchiveEtcdData{});
  control_.deliver();
  advance(seconds(1));
  EXPECT_TRUE(data_in_place());
  std::filesystem::remove(aside_name(settings_.etcd_data_dir, now_.wall, "reason 0"));
  etcd_.handle(supervisor::ArchiveEtcdData{});
  control_.deliver();
  advance(seconds(1));
  EXPECT_FALSE(data_in_place());
}

TEST_F(Processes, SilentSupervisordStopsLaterSteps) {
  control_.reachable = false;
  etcd_.handle(supervisor::ArchiveEtcdData{});
  etcd_.handle(run_etcd());
  control_.deliver();
  for (int i = 0; i < 40; ++i) advance(seconds(1));
  EXPECT_TRUE(data_in_place());
  EXPECT_TRUE(control_.calls.empty());
}

TEST_F(Processes, OldDirectoryNameHasDateAndReason) {
  EXPECT_EQ(aside_name("/v/data", wall_from_unix_ms(1'000'000'000'000), "Removed: (member 8e9e) / away!"),
            "/v/data.set-aside-20010909T014640Z-removed-member-8e9e-away");
}

TEST_F(Processes, ChangedFileReloadsPatroni) {
  patroni_.handle(supervisor::RunPatroni{{{"n-01", 2379}}, ""});
  control_.deliver();
  patroni_.handle(supervisor::RunPatroni{{{"n-01", 2379}}, ""});
  control_.deliver();
  EXPECT_EQ(control_.calls, std::vector<std::string>{"start patroni"});
  patroni_.handle(supervisor::RunPatroni{{{"n-01", 2379}, {"n-02", 2379}}, ""});
  control_.deliver();
  EXPECT_EQ(control_.calls, (std::vector<std::string>{"start patroni", "HUP patroni"}));
}

TEST_F(Processes, LastPatroniRequestCounts) {
  patroni_.handle(supervisor::RunPatroni{{{"n-01", 2379}}, ""});
  patroni_.handle(supervisor::RunPatroni{{{"n-02", 2379}}, ""});
  patroni_.handle(supervisor::StopPatroni{"conflict"});
  control_.deliver();
  EXPECT_EQ(control_.calls, (std::vector<std::string>{"start patroni", "stop patroni"}));
}

TEST_F(Processes, PatroniNeedsDataOfItsCluster) {
  std::filesystem::create_directories(settings_.postgres_data_dir + "/global");
  const std::uint64_t id = 7384001122334455667;
  scratch_.write("pg/global/pg_control", std::string(reinterpret_cast<const char*>(&id), sizeof(id)) + "rest");
  EXPECT_EQ(postgres_system_id(settings_.postgres_data_dir), "7384001122334455667");
  patroni_.handle(supervisor::RunPatroni{{{"n-01", 2379}}, "1"});
  control_.deliver();
  EXPECT_TRUE(control_.calls.empty());
  EXPECT_FALSE(std::filesystem::exists(settings_.patroni_config_file));
  patroni_.handle(supervisor::RunPatroni{{{"n-01", 2379}}, "7384001122334455667"});
  control_.deliver();
  EXPECT_EQ(control_.calls, std::vector<std::string>{"start patroni"});
}

TEST_F(Processes, AgentLearnsOfChanges) {
  settings_.patroni_manage = false;
  const std::string listen = "127.0.0.1";
  ProcessProbe probes(context_, control_, listen);
  probes.start();
  control_.deliver();
  ASSERT_EQ(fed_.size(), 1u);
  const auto seen = std::get<supervisor::HostStatus>(fed_[0]);
  EXPECT_EQ(seen.etcd.state, Process::State::kStopped);
  EXPECT_TRUE(seen.etcd_data);
  EXPECT_FALSE(seen.postgres_data);
  advance(seconds(1));
  EXPECT_EQ(fed_.size(), 1u);
  control_.state[kEtcdProgram] = {Process::State::kExited, 2};
  advance(seconds(1));
  ASSERT_EQ(fed_.size(), 2u);
  EXPECT_EQ(std::get<supervisor::HostStatus>(fed_[1]).etcd.exit_code, 2);
  for (int i = 0; i < 5; ++i) advance(seconds(1));
  EXPECT_EQ(fed_.size(), 3u);
  control_.reachable = false;
  advance(seconds(1));
  EXPECT_EQ(std::get<supervisor::HostStatus>(fed_.back()).etcd.state, Process::State::kUnknown);
  supervisor::NodeStatus status;
  probes.describe(status);
  EXPECT_TRUE(status.has("supervisord-silent"));
}

// Nothing on the disk is about to change then, and each check costs processor time.
TEST_F(Processes, DiskIsCheckedEveryFiveSecondsWhileProcessesRun) {
  std::filesystem::create_directories(settings_.postgres_data_dir);
  scratch_.write("pg/PG_VERSION", "15");
  control_.state[kEtcdProgram] = control_.state[kPatroniProgram] = {Process::State::kRunning, 0};
  const std::string listen = "198.18.0.5";
  ProcessProbe probes(context_, control_, listen);
  probes.start();
  control_.deliver();
  std::filesystem::remove_all(settings_.etcd_data_dir);
  for (int i = 0; i < 4; ++i) advance(seconds(1));
  EXPECT_TRUE(std::get<supervisor::HostStatus>(fed_.back()).etcd_data);
  advance(seconds(1));
  EXPECT_FALSE(std::get<supervisor::HostStatus>(fed_.back()).etcd_data);
}

TEST(Patroni, AnswerIsReadStrictly) {
  const auto role = [](const std::string& body) -> std::string { return to_text(postgres_from_patroni(body).role); };
  EXPECT_EQ(role(R"({"state":"running","role":"master","database_system_identifier":"738"})"), "primary");
  EXPECT_EQ(role(R"({"state":"running","role":"primary"})"), "primary");
  EXPECT_EQ(role(R"({"state":"running","role":"replica"})"), "replica");
  EXPECT_EQ(role(R"({"state":"starting","role":"replica"})"), "unknown");
  EXPECT_EQ(role("<html>"), "unknown");
  EXPECT_EQ(role("[]"), "unknown");
  EXPECT_EQ(postgres_from_patroni(R"({"database_system_identifier":"738"})").system_id, "738");
  EXPECT_EQ(postgres_from_patroni(R"({"database_system_identifier":"7;8"})").system_id, "");
}

TEST(DefaultGateway, IsReadFromRoutes) {
  const std::string head = "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n";
  const std::string own = "eth0\t000012C6\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0\n";
  EXPECT_EQ(default_gateway(head + own + "eth0\t00000000\t010012C6\t0003\t0\t0\t0\t00000000\t0\t0\t0\n"), "198.18.0.1");
  EXPECT_EQ(default_gateway(head + own), "127.0.0.1");
  EXPECT_EQ(attached_networks(head + own + "eth0\t000013C6\t010012C6\t0003\t0\t0\t0\t00FFFFFF\t0\t0\t0\n"),
            std::vector<std::string>{"198.18.0.0/24"});
}

TEST(ListenAddress, PrefersInterfaceAddress) {
  const std::vector<std::string> interfaces = {"172.17.0.3", "10.0.0.3", "127.0.0.1"};
  EXPECT_EQ(*listen_address("1.2.3.4", "5.6.7.8", interfaces), "1.2.3.4");
  EXPECT_EQ(*listen_address("", "10.0.0.3", interfaces), "10.0.0.3");
  EXPECT_EQ(*listen_address("", "203.0.113.7", interfaces), "172.17.0.3");
  EXPECT_EQ(*listen_address("", "127.0.1.3", interfaces), "127.0.1.3");
  EXPECT_FALSE(listen_address("", "203.0.113.7", {"127.0.0.1"}));
}

TEST(Lock, OnlyOneProcessHoldsIt) {
  const test::Scratch scratch;
  {
    const auto first = take_lock(scratch / "lock");
    ASSERT_TRUE(first) << first.error().sentence;
    const auto second = take_lock(scratch / "lock");
    ASSERT_FALSE(second);
    EXPECT_TRUE(second.error().held);
    EXPECT_EQ(second.error().sentence, "Another fluxpgd already runs on this data: it holds " + (scratch / "lock") + ".");
  }
  EXPECT_TRUE(take_lock(scratch / "lock"));
  const auto nowhere = take_lock(scratch / "none/lock");
  ASSERT_FALSE(nowhere);
  EXPECT_FALSE(nowhere.error().held) << nowhere.error().sentence;
}

class Haproxy : public Processes {
 protected:
  Haproxy() { control_.state[kHaproxyProgram] = {Process::State::kStopped, 0}; }
  static supervisor::RouteClients to(const std::string& address) { return {{{{address, 5432}, {address, 8008}}}}; }
  // Gives the same answer to every command. nullopt: the socket does not work.
  HaproxyProcess haproxy_{context_, control_, self_, [this](const std::string& command, const auto& done) {
                            commands_.push_back(command);
                            if (answer_) return done(*answer_);
                            done(unexpected(std::string("no answer.")));
                          }};
  std::optional<std::string> answer_ = "1\n";
  std::vector<std::string> commands_;
};

TEST_F(Haproxy, IsNeverReloaded) {
  haproxy_.handle(to("198.18.0.12"));
  control_.deliver();
  EXPECT_NE(scratch_.read("servers.cfg").find("server node1 198.18.0.12:8008\n"), std::string::npos);
  EXPECT_TRUE(commands_.empty());

  answer_ = "4 primary 2 node1 198.18.0.12 2 4 1 1 3 15 3 3 6 0 0 0 - 5432 - 0 8008 - - 8008\n";
  haproxy_.handle(to("198.18.0.13"));
  for (int i = 0; i < 6; ++i) advance(seconds(1));
  ASSERT_EQ(commands_.size(), 9U);
  EXPECT_EQ(commands_[0], render::kShowSlots);
  EXPECT_NE(commands_[3].find("set server primary/node1 addr 198.18.0.13 port 8008"), std::string::npos);
  EXPECT_NE(commands_[8].find("set server replica/node1 addr 198.18.0.13 port 8008"), std::string::npos);
  EXPECT_NE(scratch_.read("servers.cfg").find("server node1 198.18.0.13:8008"), std::string::npos);
  EXPECT_EQ(control_.calls, std::vector<std::string>{"start haproxy"});
}

TEST_F(Haproxy, RestartsAfterOwnAddressChanged) {
  haproxy_.handle(to("198.18.0.12"));
  control_.deliver();
  self_.listen = "198.18.0.21";
  haproxy_.handle(to("198.18.0.13"));
  for (int i = 0; i < 12; ++i) advance(seconds(1));
  EXPECT_EQ(control_.calls, (std::vector<std::string>{"start haproxy", "stop haproxy", "start haproxy"}));
  EXPECT_NE(scratch_.read("servers.cfg").find("LISTEN \"198.18.0.21\""), std::string::npos);
}

TEST_F(Haproxy, FailedCommandIsRepeated) {
  control_.state[kHaproxyProgram] = {Process::State::kRunning, 0};
  answer_.reset();
  haproxy_.handle(to("198.18.0.12"));
  control_.deliver();
  EXPECT_EQ(haproxy_.trouble(), "HAProxy did not accept the addresses of the other nodes: no answer.");
  answer_ = "1\n";
  for (int i = 0; i < 6; ++i) advance(seconds(1));
  EXPECT_EQ(commands_.size(), 10U);  // two comparisons, and one command per backend
  EXPECT_EQ(haproxy_.trouble(), "");
}

TEST_F(Haproxy, FailedStartIsReported) {
  control_.state[kHaproxyProgram] = {Process::State::kStarting, 0};
  haproxy_.handle(to("198.18.0.12"));
  control_.deliver();
  EXPECT_NE(haproxy_.trouble().find("ports 5433 and 5434 do not work"), std::string::npos);
}

}  // namespace
}  // namespace fluxpg::daemon
