// Sets up the database of a new cluster. The primary runs each step once, and stores the progress in etcd.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

// The step that this process has begun.
struct SetupWork {
  std::string step;                  // empty: none
  std::optional<std::string> error;  // nullopt: it still runs; empty: it succeeded
};

// What the primary writes to etcd next. It then runs the step in `running`. nullopt: nothing to write.
std::optional<record::SetupProgress> next_progress(record::SetupProgress progress, const std::vector<SetupStep>& steps, const NodeId& self,
                                                   const SetupWork& work);

class DatabaseSetup {
 public:
  void tick(const Now& now, const Observation& observed, Effects& out);
  void handle(const Observation& observed, SetupProgressStep step, const etcd::Result& result, Effects& out);
  void handle(const Now& now, const SetupStepEnded& ended);

  // Why the setup has stopped. Empty: it has not.
  std::string problem(const Observation& observed) const;
  std::optional<Activity> doing(const Observation& observed) const;

 private:
  using Step = SetupProgressStep;
  void read(const Observation& observed, const etcd::RangeResult& range, Effects& out);
  void run(Effects& out);

  bool settled_ = false;  // finished, or not needed
  bool asking_ = false;   // a request to etcd is open
  bool primary_ = false;
  TimePoint next_{};
  Duration pause_{};  // between a failed step and the next one
  TimePoint pause_ends_{};
  bool pauses_ = false;             // at the last read
  record::SetupProgress progress_;  // as last read or written
  record::SetupProgress writing_;
  SetupWork work_;
  bool started_ = false;  // the runtime has the step of work_
  std::string told_;      // the last error that was logged
};

}  // namespace fluxpg::supervisor
