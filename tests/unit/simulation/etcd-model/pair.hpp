// Runs each operation on a real and on a modelled cluster, and compares the answers.
#pragma once

#include "base/random.hpp"
#include "tests/unit/simulation/etcd-model/sides.hpp"

namespace fluxpg::differential {

class Pair {
 public:
  // The first `voters` hosts create the cluster. The others are spares.
  Pair(std::size_t voters, std::size_t hosts, std::uint64_t seed);

  void begin(std::uint64_t seed);  // starts a sequence; revisions count from here
  // Sends the call to both sides. True if they gave the same answer. The call contains shared ids
  // (see Names).
  bool ask(Host host, const etcd::Call& symbolic, Duration deadline = seconds(10));
  void kill(Host host);
  void restart(Host host);
  void start_learner(Host host);
  void pause(Host host);
  void resume(Host host);
  // Waits until both sides have the same leader, or none, and all members are up to date.
  void settle();
  // etcd refuses some membership changes until its connections are 5 s old. Close to that age, the
  // two sides could differ by chance. The first function waits only if that age is near, the second
  // one always.
  void keep_away_from_health_interval();
  void wait_for_health_interval();

  bool agree() const { return difference_.empty(); }
  // The sequence so far: operation, the model's answer, and etcd's answer.
  std::string story() const;
  const Modelled& model() const { return model_; }
  std::uint64_t next_symbol() const { return next_symbol_; }
  std::vector<Host> voters() const;  // hosts of voters, running or not
  bool up(Host host) const { return up_.count(host) > 0; }
  bool paused(Host host) const { return paused_.count(host) > 0; }
  // The shared id of the member that has this host's peer URL; nullopt: there is none.
  std::optional<std::uint64_t> symbol_of(Host host) const;
  std::string peer_url(Host host) const { return real_.process(host).peer_url(); }
  bool has_quorum() const;
  void note(const std::string& what);

 private:
  bool settled();
  bool caught_up(Host host);
  std::string standing(Side& side);
  void compare(const std::string& what, const std::string& modelled, const std::string& real);
  std::size_t working() const;

  Real real_;
  Modelled model_;
  std::uint64_t next_symbol_ = 1;
  std::set<Host> up_;
  std::set<Host> paused_;
  bool came_back_ = true;
  std::vector<std::string> story_;
  std::string difference_;
  std::chrono::steady_clock::time_point last_change_;
};

}  // namespace fluxpg::differential
