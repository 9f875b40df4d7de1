// Runs the agent: the probes and the other nodes feed it, and the performers carry out its actions.
// Created once this node's address is known.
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
#include "supervisor/daemon/os/context.hpp"
#include "supervisor/daemon/os/node_files.hpp"
#include "supervisor/daemon/output/logs/wait_log.hpp"
#include "supervisor/daemon/output/output.hpp"
#include "supervisor/daemon/output/status/status_messages.hpp"
#include "supervisor/daemon/performers/performers.hpp"
#include "supervisor/daemon/probes/probes.hpp"
#include "supervisor/daemon/runtime/app_watch.hpp"
#include "supervisor/daemon/runtime/flux_watch.hpp"
#include "supervisor/daemon/runtime/inbox.hpp"
#include "supervisor/daemon/runtime/list_watch.hpp"

namespace fluxpg::daemon {

// Without the address to listen on.
net::TransportConfig gossip_config(const ClusterKeys& keys);

// The compiler demands exactly one taker for each action.
template <class Action>
concept ForProbes = requires(Probes& probes, const Action& action) {
  probes.answer(action);
};
template <class Action>
concept ForPerformers = requires(Performers& performers, const Action& action) {
  performers.perform(action);
};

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
  // nullopt: no output knows the verb.
  std::optional<StatusReply> ask_outputs(const StatusRequest& request);
  // Calls `done` when the daemon may stop.
  void prepare_stop(const std::function<void()>& done);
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
  void open_outputs();
  etcd::Access access(const supervisor::EtcdTarget& target) const;
  void drive_transport();
  void handle(const supervisor::Input& input);
  void answer(gossip::Route route, const gossip::StatusLine& question);
  void take(const gossip::Bulletin& bulletin);
  void each_second();
  void touch_later();

  void perform(const supervisor::Send& send);
  void perform(const supervisor::AskEtcd& ask);
  void perform(const supervisor::Persist& persist);
  void perform(const supervisor::SendReport& send);
  void perform(const supervisor::TakeName& take);
  void perform(const supervisor::Say& say);
  void perform(const supervisor::GiveFirstAid& aid);
  void perform(const ForProbes auto& request) { probes_->answer(request); }
  void perform(const ForPerformers auto& action) { performers_.perform(action); }
  void tell_waits(const supervisor::NodeStatus& status);

  const Context& context_;
  ProcessControl& control_;
  Parts parts_;
  Self self_;
  BackgroundQueue disk_{context_};
  Interventions interventions_;
  Performers performers_{context_, control_, self_, disk_, interventions_};
  std::string weak_secret_;  // one sentence with the advice; empty: no secret is weak
  std::string volume_flaw_;  // why the data would not outlast this container; empty: it would
  AppWatch app_watch_{context_};
  Duration downtime_;
  BackgroundTask touching_{context_.timers};
  std::optional<supervisor::Agent> agent_;
  std::optional<Probes> probes_;
  std::optional<OutputContext> for_outputs_;
  std::vector<std::unique_ptr<Output>> outputs_;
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
