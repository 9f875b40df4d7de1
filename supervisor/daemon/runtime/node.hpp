// Runs the agent and performs its actions. Created once this node's address is known.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/signing.hpp"
#include "discovery/poll.hpp"
#include "etcdctl-adapter/gateway.hpp"
#include "gossip/net/transport.hpp"
#include "supervisor/core/agent/agent.hpp"
#include "supervisor/daemon/etcd/etcd_process.hpp"
#include "supervisor/daemon/health/probes.hpp"
#include "supervisor/daemon/observe/logs/wait_log.hpp"
#include "supervisor/daemon/os/context.hpp"
#include "supervisor/daemon/os/inbox.hpp"
#include "supervisor/daemon/os/node_files.hpp"
#include "supervisor/daemon/postgres/copy_looks.hpp"
#include "supervisor/daemon/postgres/database_aside.hpp"
#include "supervisor/daemon/postgres/database_setup.hpp"
#include "supervisor/daemon/postgres/patroni_client.hpp"
#include "supervisor/daemon/postgres/patroni_process.hpp"
#include "supervisor/daemon/postgres/settings_check.hpp"
#include "supervisor/daemon/postgres/wal_receiver.hpp"
#include "supervisor/daemon/proxy/haproxy_process.hpp"
#include "supervisor/daemon/runtime/app_watch.hpp"
#include "supervisor/daemon/runtime/downtime.hpp"
#include "supervisor/daemon/runtime/flux_watch.hpp"
#include "supervisor/daemon/runtime/list_watch.hpp"
#include "supervisor/daemon/runtime/services.hpp"
#include "supervisor/daemon/status/status_messages.hpp"

namespace fluxpg::daemon {

// Without the address to listen on.
net::TransportConfig gossip_config(const ClusterKeys& keys);

class Node {
 public:
  struct Parts {
    std::string address;
    std::string listen;
    const Signing* identity = nullptr;
    ClusterKeys keys;
    supervisor::NodeState state;
    std::string state_file;
    std::string damage;  // see AgentConfig
    std::function<StatusReply(const StatusRequest&)> answer_status;
    OwnList* list = nullptr;  // only with NODES
    std::function<void(const std::string& why)> restart;
  };
  // The error is one sentence, for example that the gossip port is in use.
  static Expected<std::unique_ptr<Node>, std::string> open(const Context& context,
                                                           ProcessControl& control, Parts parts);
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  // Handles all inputs in the inbox and everything that is due. `gossiped` is true if one of the
  // descriptors was readable.
  void drive(Inbox& inbox, bool gossiped);
  TimePoint next_deadline() const;
  std::vector<int> descriptors() const { return transport_->descriptors(); }

  supervisor::NodeStatus snapshot() const;
  std::optional<StatusReply> ask_services(const StatusRequest& request) {
    return services_.answer(request);
  }
  void prepare_stop(const std::function<void()>& done) { services_.prepare_stop(done); }
  bool stopped() const { return agent_->stopped(); }
  // True if the state could not be saved to disk. The daemon must then stop, and start again with
  // the state that is on disk.
  bool failed() const { return failed_; }

 private:
  Node(const Context& context, ProcessControl& control, Parts parts);
  std::string open_all();
  supervisor::AgentConfig agent_config(std::uint64_t seed) const;
  discovery::PollConfig poll_config() const;
  void open_poll(std::uint64_t seed);
  void open_list();
  etcd::Access access(const supervisor::EtcdTarget& target) const;
  void drive_transport();
  void handle(const supervisor::Input& input);
  void answer(gossip::Route route, const gossip::StatusLine& question);
  supervisor::NodeStatus completed(supervisor::NodeStatus snapshot) const;

  void perform(const supervisor::Send& send);
  void perform(const supervisor::AskEtcd& ask);
  void perform(const supervisor::Persist& persist);
  void perform(const supervisor::RunEtcd& run) { etcd_.handle(run); }
  void perform(const supervisor::StopEtcd& stop) { etcd_.handle(stop); }
  void perform(const supervisor::ArchiveEtcdData& aside) { etcd_.handle(aside); }
  void perform(const supervisor::RestoreEtcd& restore) { etcd_.handle(restore); }
  void perform(const supervisor::AskPostgres& ask) { patroni_api_.handle(ask); }
  void perform(const supervisor::RunPatroni& run) { patroni_.handle(run); }
  void perform(const supervisor::StopPatroni& stop) { patroni_.handle(stop); }
  void perform(const supervisor::SwitchOver& order) { patroni_api_.handle(order); }
  void perform(const supervisor::RestartPostgres& order) { patroni_api_.handle(order); }
  void perform(const supervisor::RestartPrograms&) { services_.tell(&Service::restart_programs); }
  void perform(const supervisor::GiveFirstAid& aid) {
    aside_.give(aid), services_.tell(&Service::first_aid_was_given);
  }
  void perform(const supervisor::TakeName& take);
  void perform(const supervisor::AnnounceWork& work) { services_.handle(work); }
  void perform(const supervisor::RunSetupStep& step) { run_setup_step(context_, step); }
  void perform(const supervisor::SetMembershipAside& aside) { etcd_.handle(aside); }
  void perform(const supervisor::SetDatabaseAside& aside) { aside_.move(aside.for_good); }
  void perform(const supervisor::DeleteOldCopy& order) {
    order.of_old_version ? aside_.delete_old_version() : aside_.delete_old_copy();
  }
  void perform(const supervisor::RunUpgradeStep& step) { services_.perform(step); }
  void perform(const supervisor::SaveUpgradeAttempts& save) { services_.perform(save); }
  void perform(const supervisor::AnnounceUpgrade& news) { services_.perform(news); }
  void perform(const supervisor::EndPooledSessions& end) { services_.perform(end); }
  void perform(const supervisor::LookAtRepository& look) { look_at_repository(context_, look); }
  void perform(const supervisor::ReadCopy&) { read_copy(context_); }
  void perform(const supervisor::CompareWal& compare) { services_.perform(compare); }
  void perform(const supervisor::AskForSoundCopy& ask) { services_.perform(ask); }
  void perform(const supervisor::EndQuery& end) { services_.perform(end); }
  void perform(const supervisor::FreeWal& step) { services_.perform(step); }
  void perform(const supervisor::GiveUpWayBack& order) {
    services_.perform(order);
    if (order.way == supervisor::WayBack::kOldVersion)
      aside_.delete_old_version();
  }
  void perform(const supervisor::WriteHosts& hosts);
  void perform(const supervisor::EndWalReceiver& end);
  void perform(const supervisor::RouteClients& route) { haproxy_.handle(route); }
  void perform(const supervisor::Say& say);
  void write_hosts_file();
  void tell_waits(const supervisor::NodeStatus& status);

  const Context& context_;
  Parts parts_;
  Self self_;
  EtcdProcess etcd_;
  PatroniProcess patroni_;
  HaproxyProcess haproxy_;
  health::Probes probes_;
  PatroniClient patroni_api_{context_};
  WalReceiver wal_receiver_;
  DatabaseAside aside_{context_};
  Services services_;
  Trouble hosts_trouble_;
  supervisor::WriteHosts hosts_;  // what /etc/hosts should say
  bool retries_hosts_ = false;
  std::string weak_secret_;  // one sentence with the advice; empty: no secret is weak
  std::string volume_flaw_;  // why the data would not outlast this container; empty: it would
  AppWatch app_watch_{context_};
  Downtime downtime_{context_};
  std::optional<supervisor::Agent> agent_;
  std::unique_ptr<net::Transport> transport_;
  std::optional<discovery::Poll> poll_;
  std::optional<FluxWatch> flux_watch_;
  std::optional<ListWatch> list_watch_;
  logs::WaitLog wait_log_;
  logs::RepeatFilter repeats_;
  discovery::Source* source_ = nullptr;
  TimePoint transport_due_{};  // drive it then, even if no descriptor was readable
  QuestionLimit question_limit_;
  bool sent_ = false;
  bool failed_ = false;
};

}  // namespace fluxpg::daemon
