// Finds out why etcd or PostgreSQL on this node does not work, and tells the agent of damage.

#include <filesystem>
#include <utility>

#include "base/search.hpp"
#include "supervisor/core/postgres/health/room.hpp"
#include "supervisor/daemon/etcd/damaged_files.hpp"
#include "supervisor/daemon/health/data_directory.hpp"
#include "supervisor/daemon/health/diagnosis_bulletin.hpp"
#include "supervisor/daemon/health/evidence.hpp"
#include "supervisor/daemon/health/replica_check.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/log_tail.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/own_server.hpp"
#include "supervisor/daemon/postgres/patroni_client.hpp"

namespace fluxpg::daemon::health {

namespace {

using supervisor::MemberRow;
using supervisor::NodeStatus;

// A standby can open, and then fail at the same record again.
constexpr Duration kWorksForGood = seconds(10);
constexpr Duration kEtcdRetries = seconds(45);
// Each attempt may replay much WAL before it fails.
constexpr Duration kPostgresRetries = std::chrono::hours(6);

bool postgres_works(const MemberRow& own) {
  if (own.postgres == supervisor::PostgresRole::kUnknown)
    return false;
  return own.postgres == supervisor::PostgresRole::kPrimary || (own.vitals && own.vitals->streams);
}

class Diagnosis final : public Service {
 public:
  explicit Diagnosis(const Surroundings& surroundings)
      : context_(surroundings.context),
        settings_(context_.settings),
        board_(surroundings.board),
        server_(surroundings.server),
        own_damage_(damage_of_own_files(settings_)) {
    etcd_log_.skip(log_of(kEtcdProgram));
    server_messages_.skip(kServerMessagesFile);
    seen_.membership.repairs = read_repairs(settings_, Repaired::kMembership);
    seen_.membership.never_worked = is_on_trial(settings_, Repaired::kMembership);
  }

  void first_aid_was_given() override { postgres_.clear(); }

  void perform(const supervisor::Action& action) override {
    if (std::holds_alternative<supervisor::CompareWal>(action))
      replica_.compare();
  }

  void look(const NodeStatus& status) override {
    const MemberRow* own = find_where(
        status.members, [&status](const MemberRow& row) { return row.node == status.self; });
    if (own == nullptr)
      return;
    const TimePoint now = context_.now().boot;
    const auto etcd = look_at_etcd(now, *own, status.own_etcd_answers);
    const auto postgres = look_at_postgres(now, *own);
    seen_.membership.damage = etcd && etcd->unusable ? quote(etcd->symptom.text) : "";
    const Cause cause = postgres ? postgres->symptom.cause : Cause::kProgress;
    seen_.failure = postgres && is_failure(*postgres, *own) ? quote(postgres->symptom.text) : "";
    seen_.database.damage = postgres && postgres->unusable ? quote(postgres->symptom.text) : "";
    // If neither a setting nor the machine explains an error that ends each start, only the data is
    // left.
    if (cause == Cause::kUnknown)
      seen_.database.damage = seen_.failure;
    seen_.database.never_worked = on_trial_;
    seen_.database_starts = !seen_.database_works && cause <= Cause::kPatroni;
    seen_.blames_machine = postgres && blames_machine(postgres->symptom);
    if (!seen_.database_works || seen_.old_copy || seen_.old_version || now >= look_for_kept_at_)
      look_for_kept(now);
    // A clone that fills the disk between two looks frees its room again.
    seen_.ran_out_of_room =
        postgres && postgres->symptom.text.find("No space left") != std::string::npos;
    seen_.short_of_room = seen_.old_copy && (seen_.ran_out_of_room || is_short_of_room());
    context_.feed(seen_);
    publish(status, etcd, postgres);
  }

  void describe(NodeStatus& status) const override {
    if (has_database_ && seen_.system_id.empty())
      status.withdraw("other-database");  // a damaged control file may have any identifier
    tell_diagnoses(board_, status);
  }

 private:
  // supervisord keeps the logs of all programs beside the daemon's.
  std::string log_of(const char* program) const {
    return (std::filesystem::path(settings_.log_file).parent_path() / program).string() +
           ".out.log";
  }

  std::string quote(const std::string& text) const {
    return for_publication(text, all_secrets(settings_));
  }

  std::optional<Finding> look_at_etcd(TimePoint now, const MemberRow& own, bool answers) {
    for (const std::string& line : etcd_log_.read(log_of(kEtcdProgram))) {
      if (const auto symptom = etcd_symptom(line))
        etcd_.note(now, *symptom);
    }
    if (answers && std::exchange(seen_.membership.never_worked, false))
      set_on_trial(settings_, Repaired::kMembership, false);
    if (answers)
      return std::nullopt;
    if (own.role == supervisor::EtcdRole::kVoter &&
        !has_etcd_data(settings_.etcd_data_dir).value_or(true))
      etcd_.note(now, {Cause::kDamage, "its write-ahead log is missing"});
    auto finding = etcd_.finding(now);
    if (finding)
      seen_.membership.repairs = read_repairs(settings_, Repaired::kMembership);
    return finding;
  }

  std::optional<Finding> look_at_postgres(TimePoint now, const MemberRow& own) {
    seen_.database_works = postgres_works(own);
    if (seen_.database_works) {
      if (now - failed_at_ < kWorksForGood)
        return std::nullopt;
      if (std::exchange(on_trial_, false))
        set_on_trial(settings_, Repaired::kDatabase, false);
      postgres_.clear();
      server_messages_.skip(kServerMessagesFile);
      return std::nullopt;
    }
    failed_at_ = now;
    for (const std::string& line : server_messages_.read(kServerMessagesFile)) {
      if (const auto symptom = postgres_symptom(line))
        postgres_.note(now, *symptom);
    }
    if (const auto symptom = session_symptom(server_.error().state, server_.error().text))
      postgres_.note(now, *symptom);
    const DataDirectory data = data_directory_.inspect();
    if (has_database_ && !data.has_database)
      postgres_.clear();
    has_database_ = data.has_database;
    if (!data.has_database)
      postgres_.forget_damage();
    seen_.system_id = data.system_id;
    seen_.database.repairs = read_repairs(settings_, Repaired::kDatabase);
    on_trial_ = is_on_trial(settings_, Repaired::kDatabase);
    files_are_wrong_ = data.symptom.has_value();
    // The files come first, because PostgreSQL takes a damaged control file for one of another
    // version.
    data.symptom ? files_.note(now, *data.symptom) : files_.clear();
    return (data.symptom ? files_ : postgres_).finding(now);
  }

  // No restart mends the two files that the daemon checks itself.
  bool is_failure(const Finding& finding, const MemberRow& own) const {
    const bool is_down = !own.vitals || !own.vitals->answers;
    const Cause cause = finding.symptom.cause;
    return finding.lasts && has_database_ && !files_are_wrong_ && may_pass(cause) &&
           (is_down || cause == Cause::kDamage);
  }

  void look_for_kept(TimePoint now) {
    kept_ = own_commits_kept(settings_.postgres_data_dir);
    seen_.old_copy = newest_old_copy(settings_.postgres_data_dir);
    seen_.old_version = old_version_since(settings_.postgres_data_dir);
    look_for_kept_at_ = now + seconds(10);
  }

  bool is_short_of_room() const {
    const auto volume = volume_of(settings_.postgres_data_dir);
    return volume &&
           supervisor::health::needs_room_of_old_copy({volume->bytes, volume->free_bytes});
  }

  void publish(const NodeStatus& status, const std::optional<Finding>& etcd,
               const std::optional<Finding>& postgres) {
    OwnDiagnosis own{{}, "", kept_};
    if (!own_damage_.empty())
      own.failing["fluxpgd"] = {Cause::kDamage, quote(own_damage_)};
    if (etcd)
      own.failing["etcd"] = {etcd->symptom.cause, quote(etcd->symptom.text)};
    if (postgres)
      own.failing["PostgreSQL"] = {postgres->symptom.cause, quote(postgres->symptom.text)};
    if (own.failing.empty() && !seen_.database_works)
      own.start = has_database_ ? "it starts or catches up" : "it gets its copy of the database";
    post_diagnosis(board_, own, status);
  }

  const Context& context_;
  const Settings& settings_;
  BulletinBoard& board_;
  const OwnServer& server_;
  std::string own_damage_;
  ReplicaCheck replica_{context_};
  DataDirectoryCheck data_directory_{context_};
  LogTail etcd_log_;
  LogTail server_messages_;
  Evidence etcd_{kEtcdRetries, settings_.rules.repair_speedup};
  Evidence postgres_{kPostgresRetries, settings_.rules.repair_speedup};
  Evidence files_{kPostgresRetries, settings_.rules.repair_speedup};
  supervisor::DataSeen seen_;
  std::string kept_;  // the folder of databases with commits of their own; empty: there are none
  TimePoint look_for_kept_at_{};
  TimePoint failed_at_{};
  bool has_database_ = false;
  bool files_are_wrong_ = false;
  bool on_trial_ = is_on_trial(settings_, Repaired::kDatabase);
};

}  // namespace

std::unique_ptr<Service> make_diagnosis(const Surroundings& surroundings) {
  return std::make_unique<Diagnosis>(surroundings);
}

}  // namespace fluxpg::daemon::health
