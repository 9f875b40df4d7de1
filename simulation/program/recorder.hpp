// Records one simulated run as a Timeline, for `fluxpg-sim replay --report`.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "simulation/program/conditions.hpp"
#include "simulation/sim/simulation.hpp"
#include "simulation/timeline/timeline.hpp"

namespace fluxpg::simulation {

class Recorder {
 public:
  // Call it before the simulation is created. The recorder must exist longer than the simulation.
  void attach(Options& options);
  // Call it after the run. The caller adds title, story and footer.
  timeline::Timeline finish(const Simulation& simulation, const std::vector<Violation>& violations);

 private:
  struct Fault {
    timeline::Mark mark;
    std::string end;  // text for the end of the fault
    bool open = true;
  };
  struct Seat {
    std::string name;
    std::optional<std::size_t> host;
    bool learner = false;
  };

  void told(std::size_t host, const std::string& text);
  void watch(const Simulation& simulation);
  void begin(const Simulation& simulation);
  void announce(const Simulation& simulation);
  void announce_fault(const Simulation& simulation, std::size_t host, const std::string& line);
  void end_announced_faults();
  void look_at_faults(const Simulation& simulation);
  void look_at_members(const Simulation& simulation);
  void look_at_decision(const Simulation& simulation);
  void look_at_roles(const Simulation& simulation);
  void look_at_opinions(const Simulation& simulation);
  void mark(timeline::MarkKind kind, std::optional<std::size_t> host, std::string text,
            std::string detail = "");
  double since_start(TimePoint at) const { return to_seconds(at - began_); }

  TimePoint began_{};
  double now_ = 0;  // seconds since began_
  bool begins_anew_ = false;
  // Lines of this moment about a fault or an operator.
  std::vector<std::pair<std::size_t, std::string>> announced_;
  std::optional<std::uint64_t> version_;
  std::optional<std::uint64_t> commits_;
  double next_sample_ = 0;
  std::vector<bool> started_;
  std::vector<Fault> faults_;
  ClusterId cluster_;
  std::map<MemberId, Seat> seats_;
  std::string decision_;  // the last decision record that was seen
  std::size_t removals_ = 0;
  std::vector<supervisor::PostgresRole> postgres_roles_;
  timeline::Timeline out_;
};

}  // namespace fluxpg::simulation
