// A network of gossip nodes on virtual time, with delay, loss, cuts and pauses. The same seed gives
// the same run.
#pragma once

#include <functional>
#include <memory>
#include <queue>
#include <set>
#include <vector>

#include "gossip/core/node.hpp"

namespace fluxpg::gossip::test {

NodeId id_of(std::size_t index);
NodeInfo info_of(std::size_t index);
Now at(Duration since_start);

struct Conditions {
  Duration delay = milliseconds(1);  // one way
  Duration jitter = milliseconds(1);
  unsigned loss_percent = 0;
};

struct Change {
  Duration when{};
  std::size_t observer = 0;
  NodeId subject;
  State to = State::kAlive;
};

class Network {
 public:
  Network(std::size_t nodes, std::uint64_t seed, Conditions conditions = {}, Config config = {});

  void run(Duration for_how_long);
  // Runs until the condition is true, and returns how long that took. Returns `patience` if the
  // condition does not become true in that time.
  Duration run_until(const std::function<bool()>& condition, Duration patience);

  void kill(std::size_t index);    // the process dies: connections break, and new ones are refused
  void vanish(std::size_t index);  // the host dies: no answer at all
  void restart(std::size_t index, const NodeInfo& info);
  // Restarts the node as a later version of fluxpg, whose messages have more fields.
  void upgrade(std::size_t index);
  // The node does not run for this time, as after SIGSTOP. Messages wait in its sockets.
  void stall(std::size_t index, Duration for_how_long);
  void cut(std::size_t from, std::size_t to) { cuts_.insert({from, to}); }
  void part(const std::set<std::size_t>& side);
  void heal() { cuts_.clear(); }

  Node& node(std::size_t index) { return *hosts_[index].node; }
  std::size_t size() const { return hosts_.size(); }
  bool up(std::size_t index) const { return hosts_[index].up; }
  State seen(std::size_t by, std::size_t subject);
  bool all_see(std::size_t subject, State state);  // all running nodes except `subject`
  bool all_see_all_alive();
  void inject(std::size_t index, const Event& event);
  // Carries out effects that the test got from the node itself, such as those of announce().
  void deliver(std::size_t index, const Effects& effects) { perform(index, effects); }

  Duration now() const { return now_; }
  const std::vector<Change>& changes() const { return changes_; }
  // How often a node was marked dead or left although it ran and was not stalled.
  std::size_t false_deaths() const { return false_deaths_; }
  std::uint64_t bytes_sent() const { return bytes_; }
  std::uint64_t bytes_sent_by(std::size_t index) const { return hosts_[index].bytes; }
  std::uint64_t messages_sent() const { return messages_; }
  std::uint64_t trace() const { return trace_; }

 private:
  struct Host {
    std::unique_ptr<Node> node;
    Endpoint endpoint;
    Incarnation reserved;
    bool up = true;
    Duration stalled_until{};
    bool newer = false;
    std::uint64_t bytes = 0;
  };
  struct Happening {
    Duration when{};
    std::uint64_t order = 0;
    std::size_t host = 0;
    Event event;
    bool operator>(const Happening& other) const { return std::pair(when, order) > std::pair(other.when, other.order); }
  };
  void schedule(Duration when, std::size_t host, Event event);
  void step();
  void perform(std::size_t index, const Effects& effects);
  void transmit(std::size_t from, const SendTo& send);
  void mix(std::uint64_t value) { trace_ = (trace_ ^ value) * 1099511628211u; }

  Conditions conditions_;
  Config config_;
  Random random_;
  std::vector<Host> hosts_;
  std::set<std::pair<std::size_t, std::size_t>> cuts_;
  std::priority_queue<Happening, std::vector<Happening>, std::greater<>> queue_;
  std::vector<Change> changes_;
  Duration now_{};
  std::uint64_t order_ = 0, bytes_ = 0, messages_ = 0, trace_ = 14695981039346656037u;
  std::size_t false_deaths_ = 0;
};

}  // namespace fluxpg::gossip::test
