// Tries each step that a commit of a new session needs on this node, without writing WAL.
#pragma once

#include "supervisor/core/interface/vitals_report.hpp"
#include "supervisor/core/postgres/health/diagnosis.hpp"
#include "supervisor/daemon/health/progress.hpp"
#include "supervisor/daemon/os/background_task.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/sql_session.hpp"

namespace fluxpg::daemon::health {

using supervisor::health::Findings;
using supervisor::health::Report;

class Examiner {
 public:
  // `sampled` is called when PostgreSQL has told its state.
  Examiner(const Surroundings& around, std::function<void()> sampled);
  // Call it once a second.
  void look(const supervisor::NodeStatus& status, bool restart_is_planned);
  Report report();

 private:
  struct Host {
    std::map<int, std::string> stopped;
    std::string stopped_proxy;
    std::string refused_settings;
    std::uint64_t sectors = 0;
    bool replay_works = false;
  };
  static Host inspect(const std::string& data_dir, bool is_primary);

  TimePoint now() const { return around_.context.now().boot; }
  void follow_role(const supervisor::NodeStatus& status);
  void log_in();
  void knock_where_silent();
  void check_host();

  const Surroundings& around_;
  std::function<void()> sampled_;
  SqlSession newcomer_;
  BackgroundTask disk_, inspection_, postmaster_, proxy_, copying_;
  Findings findings_;
  Host host_;
  ConditionTimer replay_works_;
  Progress progress_;
  bool wants_sample_ = false;  // one a second is enough
  std::uint64_t looks_ = 0;
  TimePoint looked_at_;
};

}  // namespace fluxpg::daemon::health
