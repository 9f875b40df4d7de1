// A simulated cluster for tests. A broken invariant fails the test.
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <deque>
#include <iostream>

#include "simulation/sim/simulation.hpp"
#include "tests/support/printed.hpp"

namespace fluxpg::simulation {

class Scene : public Simulation {
 public:
  explicit Scene(Options options) : Simulation(with_trace(std::move(options))) {}
  ~Scene() override {
    for (const Violation& violation : violations()) ADD_FAILURE() << violation.invariant << ": " << violation.what;
    if (testing::Test::HasFailure()) {
      for (const std::string& line : story_) std::cout << line << "\n";
      for (std::size_t i = 0; i < hosts(); ++i) tell(i);
    }
  }

  void start_all() {
    for (std::size_t i = 0; i < hosts(); ++i) start(i);
  }
  // Starts `count` hosts, and waits until they have been a healthy cluster for two minutes, so that
  // every rule can apply. The other hosts are spares.
  void found(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) start(i);
    const std::size_t wanted = count % 2 == 0 ? count - 1 : count;
    ASSERT_TRUE(run_until([&] { return voters() == wanted; }, minutes(3)));
    run_for(minutes(2));
    ASSERT_TRUE(everybody_works());
  }
  bool everybody_works() const {
    for (std::size_t i = 0; i < hosts(); ++i) {
      if (host(i).there && is_member(i) && !works(i)) return false;
    }
    return voters() > 0;
  }
  // The host that holds the remover key; hosts() if there is none.
  std::size_t remover() const {
    if (cluster() == nullptr) return hosts();
    const auto key = cluster()->keys.find(record::remover_key("orders-db"));
    if (key == cluster()->keys.end()) return hosts();
    const auto holder = record::remover_from_json(key->second.value);
    for (std::size_t i = 0; holder && i < hosts(); ++i) {
      if (host(i).signing->id() == holder->node) return i;
    }
    return hosts();
  }

 private:
  void tell(std::size_t index) const {
    if (!host(index).daemon) return;
    const supervisor::NodeStatus seen = snapshot(index);
    for (const auto& problem : seen.problems) std::cout << host(index).name << " has a problem: " << problem.text << "\n";
    for (const supervisor::Activity& doing : seen.doing)
      std::cout << host(index).name << ": " << doing.what << " waits for " << doing.waits_for << "\n";
  }
  Options with_trace(Options options) {
    const bool loud = std::getenv("FLUXPG_SIM_TRACE") != nullptr;
    options.trace = [this, loud](const std::string& line) {
      if (loud) std::cout << line << std::endl;
      story_.push_back(line);
      if (story_.size() > 120) story_.pop_front();
    };
    return options;
  }
  std::deque<std::string> story_;
};

}  // namespace fluxpg::simulation
