// Runs a scenario: injects its faults on time, and checks its expectations.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "simulation/scenario/observations.hpp"
#include "simulation/scenario/scenario.hpp"
#include "simulation/scenario/world.hpp"

namespace fluxpg::scenario {

struct Failure {
  Duration at{};     // since the start of the scenario
  std::string what;  // FILE:LINE: what was expected, and what happened
};

class ScenarioRunner {
 public:
  // Assigns the names of `let`. Both arguments must exist longer than the runner.
  ScenarioRunner(const Scenario& scenario, World& world);
  // Call this whenever something may have changed. Faults are as exact as the calls are frequent.
  void advance();
  bool over() const { return world_.now() >= scenario_.lasts; }
  // True if all faults have begun, and each expectation with `after` was met. False if there is no
  // such expectation.
  bool answered() const;
  // True if all faults are over, all expectations are judged, and each `never` with a time of its
  // own has had that time. False without any expectation, because such a scenario only watches.
  bool decided() const;
  // Call this at the end. Faults and expectations that are still open then count as failures.
  void finish();
  const std::vector<Failure>& failures() const { return failures_; }

 private:
  // Conditions that are being checked, and the event counters from the start of the check.
  struct Lookout {
    const Conditions* that = nullptr;
    std::vector<std::uint64_t> before;
    std::optional<Duration> looked;
    bool asks = false;
  };
  struct StepState {
    std::optional<Lookout> lookout;
    std::optional<Duration> due;
    std::size_t done = 0;
  };
  struct Judged {
    std::optional<Lookout> lookout;
    bool settled = false;
  };

  void name_nodes();
  void advance_step(const Step& step, StepState& state);
  void advance_expectation(const Expectation& expectation, Judged& state);
  void advance_never(const Never& never, Judged& state);
  void carry_out(const Step& step);
  void fail(int line, const std::string& what);
  std::optional<Duration> begin(const Since& since) const;
  Lookout look_out(const Conditions& that) const;
  std::optional<Seen> look(Lookout& lookout, bool now) const;  // nullopt: too early to check again
  Seen look(const Condition& condition, std::uint64_t before) const;
  std::optional<Node> find(const std::string& name) const;
  std::vector<Node> find_all(const Names& names) const;  // empty if one of the names has no node

  const Scenario& scenario_;
  World& world_;
  std::map<std::string, Node> named_;
  std::map<std::string, Duration> happened_;  // time of each step
  Duration faults_end_{};                     // of those that have begun, and have an end
  std::vector<StepState> steps_;
  std::vector<Judged> expectations_;
  std::vector<Judged> nevers_;
  std::vector<Failure> failures_;
};

}  // namespace fluxpg::scenario
