// Collects what the parts of the agent ask for in one step. Each answer of etcd returns to the part
// that asked.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/random.hpp"
#include "supervisor/core/interface/action.hpp"
#include "supervisor/core/interface/purpose.hpp"

namespace fluxpg::supervisor {

class Effects {
 public:
  // `state`: what the node remembers. It must outlive this object, and nothing else changes it.
  Effects(NodeState& state, std::uint64_t seed) : state_(state), random_(seed) {}
  Effects(const Effects&) = delete;
  Effects& operator=(const Effects&) = delete;

  // The only way to change what the node remembers. Every action after this one waits until `next`
  // is on disk.
  void become(NodeState next);
  template <class Each>
  void push(Each&& action) {
    if (actions_.empty())
      actions_.reserve(kMostly);
    actions_.emplace_back(std::forward<Each>(action));
  }
  void say(Say::Level level, std::string text, Say::Event event = Say::Event::kNone) {
    push(Say{level, std::move(text), event});
  }
  void info(std::string text, Say::Event event = Say::Event::kNone) {
    say(Say::Level::kInfo, std::move(text), event);
  }
  void warn(std::string text, Say::Event event = Say::Event::kNone) {
    say(Say::Level::kWarning, std::move(text), event);
  }

  void ask(Purpose purpose, EtcdTarget target, etcd::Call call, Duration deadline);
  void ask_own(Purpose purpose, etcd::Call call, Duration deadline) {
    ask(purpose, EtcdTarget{}, std::move(call), deadline);
  }

  // Gossip pings this node at the end of the step.
  void probe(const NodeId& node, bool wants_statement) {
    probes_.push_back({node, wants_statement});
  }
  std::vector<gossip::ProbeNow> take_probes() { return std::exchange(probes_, {}); }

  RequestId number() { return RequestId{++last_id_}; }
  Random& random() { return random_; }
  // Late answers are ignored from now on.
  void forget() { pending_.clear(); }

  // The purpose of an answered request. nullopt: no part waits for the answer.
  std::optional<Purpose> answered(RequestId id) {
    const auto found = pending_.extract(id);
    return found ? std::optional(found.mapped()) : std::nullopt;
  }

  Actions take() { return std::exchange(actions_, {}); }

 private:
  static constexpr std::size_t kMostly = 4;  // actions of one step; more is possible
  NodeState& state_;
  Random random_;
  Actions actions_;
  std::vector<gossip::ProbeNow> probes_;
  std::map<RequestId, Purpose> pending_;
  std::uint64_t last_id_ = 0;
};

}  // namespace fluxpg::supervisor
