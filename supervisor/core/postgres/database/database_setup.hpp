// Sets up the database of a new cluster. The primary runs each step once, and stores the progress
// in etcd, and then admits clients.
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

// What the primary writes to etcd next. It then runs the step in `running`. nullopt: nothing to
// write.
std::optional<record::SetupProgress> next_progress(record::SetupProgress progress,
                                                   const std::vector<SetupStep>& steps,
                                                   const NodeId& self, const SetupWork& work);

class DatabaseSetup {
 public:
  void tick(const Now& now, const Observation& observed, Effects& out);
  void handle(const Observation& observed, SetupProgressStep step, const etcd::Result& result,
              Effects& out);
  void handle(const Now& now, const SetupStepEnded& ended);
  void handle(const SetupSeen& seen);

  // False: there is a problem() or it is unfinished().
  bool is_over() const {
    return !is_closed_ && (!has_read_ || progress_.finished || steps_->empty());
  }
  // Why the setup has stopped. Empty: it has not.
  std::string problem(const Observation& observed) const;
  // Says that the set-up is under way. Empty: it is done, or has stopped.
  std::string unfinished(const Observation& observed) const;
  std::optional<Activity> doing(const Observation& observed) const;

 private:
  using Step = SetupProgressStep;
  void read(const Observation& observed, const etcd::RangeResult& range, Effects& out);
  void advance(const Observation& observed, const etcd::KeyValue& stored, Effects& out);
  bool lacks_correction() const;
  void run(Effects& out);
  void admit(Effects& out);
  // Why a database whose set-up is finished in etcd may still be incomplete. Empty: there is no
  // such reason.
  std::string doubt() const;
  bool is_settled() const { return has_read_ && progress_.finished && !is_closed_; }

  std::optional<std::vector<SetupStep>> steps_;  // nullopt: before the first tick
  std::vector<SetupStep> before_failure_;        // this node's, at the last read without a failure
  bool is_closed_ = false;                       // see SetupSeen
  bool is_restored_ = false;
  bool has_read_ = false;
  bool has_key_ = false;
  bool admits_ = false;  // the runtime has the step kAdmitClients
  std::string admit_error_;
  bool asking_ = false;  // a request to etcd is open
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
