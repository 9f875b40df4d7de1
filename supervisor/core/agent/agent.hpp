// The decisions of one node, as one class: inputs go in, actions come out. The daemon and the
// simulator use nothing else.
#pragma once

#include <memory>

#include "base/signing.hpp"
#include "supervisor/core/interface/action.hpp"
#include "supervisor/core/interface/agent_config.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/view/cluster_view.hpp"

namespace fluxpg::supervisor {

class Agent {
 public:
  // `signing` must outlive the agent. `state` is what was last saved, or a new one with only `app`
  // set.
  Agent(AgentConfig config, const Signing& signing, NodeState state, const Now& now);
  ~Agent();
  Agent(Agent&&) noexcept;
  Agent& operator=(Agent&&) noexcept;

  Actions handle(const Now& now, const Input& input);
  // When handle(Tick) is due. If the call is late, this node abstains from votes for a while.
  TimePoint next_deadline() const;
  NodeStatus snapshot(const Now& now) const;
  // Tells the probes what to measure. It is that of the last input.
  const ClusterView& view() const;
  bool awaits_list() const;  // a decision depends on the Flux API, so that is asked more often
  bool stopped() const;      // the stop was announced, so the runtime may exit

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace fluxpg::supervisor
