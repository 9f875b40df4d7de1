// Finds out why etcd or PostgreSQL on this node does not work.
#pragma once

#include "supervisor/daemon/os/log_tail.hpp"
#include "supervisor/daemon/os/volume/damaged_files.hpp"
#include "supervisor/daemon/probes/diagnosis/data_directory.hpp"
#include "supervisor/daemon/probes/diagnosis/symptom_history.hpp"
#include "supervisor/daemon/probes/probe.hpp"

namespace fluxpg::daemon {

class Diagnosis {
 public:
  explicit Diagnosis(const ProbeContext& around);
  // Call it once a second. The agent gets a DataSeen and a DiagnosisSeen.
  void look();
  void forget_errors() { postgres_.clear(); }

 private:
  static constexpr Duration kEtcdRetries = seconds(45);
  // Each attempt may replay much WAL before it fails.
  static constexpr Duration kPostgresRetries = std::chrono::hours(6);

  std::string log_of(const char* program) const;
  std::string quote(const std::string& text) const;
  std::optional<Finding> look_at_etcd(TimePoint now, const supervisor::NodeView& own);
  bool postgres_works() const;
  std::optional<Finding> look_at_postgres(TimePoint now);
  bool is_failure(const Finding& finding) const;
  void look_for_kept(TimePoint now);
  bool is_short_of_room() const;
  supervisor::DiagnosisReport::Failure failure_of(const Symptom& symptom) const;
  void tell_why(const std::optional<Finding>& etcd, const std::optional<Finding>& postgres) const;

  const ProbeContext& around_;
  const Context& context_ = around_.context;
  const Settings& settings_ = context_.settings;
  std::string own_damage_;
  DataDirectoryCheck data_directory_{context_};
  LogTail etcd_log_;
  LogTail server_messages_;
  SymptomHistory etcd_{kEtcdRetries, settings_.rules.repair_speedup};
  SymptomHistory postgres_{kPostgresRetries, settings_.rules.repair_speedup};
  SymptomHistory files_{kPostgresRetries, settings_.rules.repair_speedup};
  supervisor::DataSeen seen_;
  std::string kept_;  // the folder of databases with commits of their own; empty: there are none
  TimePoint look_for_kept_at_{};
  TimePoint failed_at_{};
  bool has_database_ = false;
  bool files_are_wrong_ = false;
  bool on_trial_ = is_on_trial(settings_, Repaired::kDatabase);
};

}  // namespace fluxpg::daemon
