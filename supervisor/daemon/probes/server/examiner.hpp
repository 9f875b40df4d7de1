// Tries each step that a commit of a new session needs on this node, without writing WAL.
#pragma once

#include "supervisor/daemon/clients/sql_session.hpp"
#include "supervisor/daemon/os/background_task.hpp"
#include "supervisor/daemon/probes/probe.hpp"
#include "supervisor/daemon/probes/server/port_probes.hpp"
#include "supervisor/daemon/probes/server/progress.hpp"

namespace fluxpg::daemon {

class Examiner {
 public:
  explicit Examiner(const ProbeContext& around);
  // Call it once a second. The agent gets a ServerExamined, and another after the next sample.
  void look();
  void take_sample();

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
  void follow_role();
  void log_in();
  void find_what_is_silent();
  void check_host();
  void tell_agent();

  const ProbeContext& around_;
  PortProbes ports_{around_};
  // Outside the image there is no module, so a restart would not help.
  bool image_has_module_ =
      is_there(around_.context.settings.postgres_bin_dir + "/postgres-with-module");
  SqlSession newcomer_;
  BackgroundTask disk_, inspection_, postmaster_, proxy_, copying_;
  supervisor::health::Findings findings_;
  std::uint64_t sectors_ = 0;  // that the device has written
  bool wants_sample_ = false;  // one a second is enough
  std::uint64_t looks_ = 0;
  TimePoint looked_at_;
};

}  // namespace fluxpg::daemon
