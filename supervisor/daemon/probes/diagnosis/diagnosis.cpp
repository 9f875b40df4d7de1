#include "supervisor/daemon/probes/diagnosis/diagnosis.hpp"

#include <filesystem>

#include "supervisor/core/postgres/disk/room.hpp"
#include "supervisor/daemon/os/disk.hpp"

namespace fluxpg::daemon {

namespace {

// A standby can open, and then fail at the same record again.
constexpr Duration kWorksForGood = seconds(10);

}  // namespace

Diagnosis::Diagnosis(const ProbeContext& around)
    : around_(around), own_damage_(damage_of_own_files(settings_)) {
  etcd_log_.skip(log_of(kEtcdProgram));
  server_messages_.skip(kServerMessagesFile);
  seen_.membership.repairs = read_repairs(settings_, Repaired::kMembership);
  seen_.membership.never_worked = is_on_trial(settings_, Repaired::kMembership);
}

void Diagnosis::look() {
  const supervisor::NodeView* own = around_.view.node(around_.view.self());
  if (own == nullptr)
    return;
  const TimePoint now = context_.now().boot;
  const auto etcd = look_at_etcd(now, *own);
  const auto postgres = look_at_postgres(now);
  seen_.membership.damage = etcd && etcd->unusable ? quote(etcd->symptom.text) : "";
  const Cause cause = postgres ? postgres->symptom.cause : Cause::kProgress;
  seen_.failure = postgres && is_failure(*postgres) ? quote(postgres->symptom.text) : "";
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
  tell_why(etcd, postgres);
}

// supervisord keeps the logs of all programs beside the daemon's.
std::string Diagnosis::log_of(const char* program) const {
  return (std::filesystem::path(settings_.log_file).parent_path() / program).string() + ".out.log";
}

std::string Diagnosis::quote(const std::string& text) const {
  return for_publication(text, all_secrets(settings_));
}

std::optional<Finding> Diagnosis::look_at_etcd(TimePoint now, const supervisor::NodeView& own) {
  for (const std::string& line : etcd_log_.read(log_of(kEtcdProgram))) {
    if (const auto symptom = etcd_symptom(line))
      etcd_.note(now, *symptom);
  }
  if (around_.view.own_etcd_answers()) {
    if (seen_.membership.never_worked)
      set_on_trial(settings_, Repaired::kMembership, false);
    seen_.membership.never_worked = false;
    return std::nullopt;
  }
  if (own.role == supervisor::EtcdRole::kVoter &&
      !has_etcd_data(settings_.etcd_data_dir).value_or(true))
    etcd_.note(now, {Cause::kDamage, "its write-ahead log is missing"});
  auto finding = etcd_.finding(now);
  if (finding)
    seen_.membership.repairs = read_repairs(settings_, Repaired::kMembership);
  return finding;
}

bool Diagnosis::postgres_works() const {
  if (around_.own_role() == supervisor::PostgresRole::kUnknown)
    return false;
  const supervisor::health::Report* own = around_.own_report();
  return around_.own_role() == supervisor::PostgresRole::kPrimary ||
         (own != nullptr && own->streams);
}

std::optional<Finding> Diagnosis::look_at_postgres(TimePoint now) {
  seen_.database_works = postgres_works();
  if (seen_.database_works) {
    if (now - failed_at_ < kWorksForGood)
      return std::nullopt;
    if (on_trial_)
      set_on_trial(settings_, Repaired::kDatabase, false);
    on_trial_ = false;
    postgres_.clear();
    server_messages_.skip(kServerMessagesFile);
    return std::nullopt;
  }
  failed_at_ = now;
  for (const std::string& line : server_messages_.read(kServerMessagesFile)) {
    if (const auto symptom = postgres_symptom(line))
      postgres_.note(now, *symptom);
  }
  if (const auto symptom =
          session_symptom(around_.server.error().state, around_.server.error().text))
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
  if (data.symptom) {
    files_.note(now, *data.symptom);
    return files_.finding(now);
  }
  files_.clear();
  return postgres_.finding(now);
}

// No restart mends the two files that the daemon checks itself.
bool Diagnosis::is_failure(const Finding& finding) const {
  const bool is_down = around_.own_report() == nullptr || !around_.own_report()->answers;
  const Cause cause = finding.symptom.cause;
  return finding.lasts && has_database_ && !files_are_wrong_ && may_pass(cause) &&
         (is_down || cause == Cause::kDamage);
}

void Diagnosis::look_for_kept(TimePoint now) {
  kept_ = own_commits_kept(settings_.postgres_data_dir);
  seen_.old_copy = newest_old_copy(settings_.postgres_data_dir);
  seen_.old_version = old_version_since(settings_.postgres_data_dir);
  look_for_kept_at_ = now + seconds(10);
}

bool Diagnosis::is_short_of_room() const {
  const auto volume = volume_of(settings_.postgres_data_dir);
  return volume && supervisor::health::needs_room_of_old_copy({volume->bytes, volume->free_bytes});
}

supervisor::DiagnosisReport::Failure Diagnosis::failure_of(const Symptom& symptom) const {
  const std::optional<std::string>& leader = around_.view.leader();
  const std::string source = symptom.cause == Cause::kSource && leader ? " " + *leader : "";
  return {to_text(symptom.cause) + source + ": " + quote(symptom.text),
          symptom.cause == Cause::kDamage};
}

void Diagnosis::tell_why(const std::optional<Finding>& etcd,
                         const std::optional<Finding>& postgres) const {
  supervisor::DiagnosisReport own;
  if (!own_damage_.empty())
    own.failing["fluxpgd"] = failure_of({Cause::kDamage, own_damage_});
  if (etcd)
    own.failing["etcd"] = failure_of(etcd->symptom);
  if (postgres)
    own.failing["PostgreSQL"] = failure_of(postgres->symptom);
  if (own.failing.empty() && !seen_.database_works)
    own.start = has_database_ ? "it starts or catches up" : "it gets its copy of the database";
  own.kept = kept_;
  context_.feed(
      supervisor::DiagnosisSeen{std::move(own), has_database_ && seen_.system_id.empty()});
}

}  // namespace fluxpg::daemon
