#include "supervisor/core/postgres/variables/variable_changes.hpp"

#include "supervisor/core/record/patroni_config.hpp"

namespace fluxpg::supervisor {

namespace {
constexpr Duration kSettingsAreReadEvery = seconds(15);
constexpr Duration kChangingSettingsAreReadEvery = seconds(3);
constexpr Duration kSettingsSettleWithin = seconds(30);
constexpr Duration kAllNoticeWithin = seconds(10);  // two loops of Patroni
}  // namespace

std::optional<VariablesReport> VariableChanges::report() const {
  if (!own_)
    return std::nullopt;
  VariablesReport report{own_->own};
  if (const auto accepted = passwords_.accepted())
    report.variables[kAcceptedPassword] = own_->replication.at(*accepted);
  return report;
}

void VariableChanges::tick(const Now& now, const Observation& observed, std::uint64_t changes,
                           Effects& out) {
  if (!own_)
    return;
  agreement_ = agreement_in(*view_);
  passwords_.tick(now, *own_, {agreement_, view_->leader() == observed.config.name, changes}, out);
  apply_settings(now, observed, out);
  follow_replication_password(out);
  change_secret(now, observed, out);
}

void VariableChanges::apply_settings(const Now& now, const Observation& observed, Effects& out) {
  const auto refuses = [](const auto& each) { return !each.second->refused_settings.empty(); };
  const bool fail_check = observed.settings && !observed.settings->error.empty();
  const bool agreed = agreement_.agreed(kSettingsVariable) && agreement_.self.serves && !fail_check;
  // Maintenance restarts no further node with settings that one has refused.
  const bool are_refused = std::ranges::any_of(view_->reports(), refuses);
  settings_have_settled_ =
      settings_agreed_.holds_for(agreed && !are_refused, now.boot, kSettingsSettleWithin);
  const bool needs_restart = agreed && agreement_.self.is_primary && !settings_.pending.empty();
  if (restart_due_.holds_for(needs_restart, now.boot, kAllNoticeWithin))
    work_->take(now, WorkWanted{Work::kRestart});
  if (!agreed || now.boot < reads_settings_at_)
    return;
  const bool is_calm = settings_have_settled_ && settings_.pending.empty();
  reads_settings_at_ = now.boot + (is_calm ? kSettingsAreReadEvery : kChangingSettingsAreReadEvery);
  out.push(
      ReadSettings{record::outgrows_patronis_limits(observed.instances), settings_have_settled_});
}

void VariableChanges::take(const Now& now, const SettingsSeen& seen) {
  settings_ = seen;
  if (seen.pending.empty())
    work_->take(now, WorkWanted{.work = Work::kRestart, .is_over = true});
}

// The primary decides, because this node's own copy may be behind.
void VariableChanges::follow_replication_password(Effects& out) {
  std::optional<ReplicationPassword> accepted = passwords_.accepted();
  const auto primary = std::ranges::find_if(agreement_.others, &NodeVariables::is_primary);
  for (const auto& [password, fingerprints] : own_->replication) {
    if (primary != agreement_.others.end() &&
        have_same(primary->variables, {{kAcceptedPassword, fingerprints}}, kAcceptedPassword))
      accepted = password;
  }
  if (!accepted || accepted == in_use_)
    return;
  in_use_ = accepted;
  out.push(ReplicateWith{*accepted});
}

void VariableChanges::change_secret(const Now& now, const Observation& observed, Effects& out) {
  const bool changes = changes_secret(own_->own);
  // A mistyped password must leave no trace, so that its correction works at once.
  if (!agreement_.self.is_outside() && agreement_.self.serves)
    out.push(KeepSecrets{!changes || agreement_.agreed(kWantedSecret)});
  if (!changes)
    return;
  const SecretStep step = secret_step(agreement_, observed.listing.listed(now));
  const bool is_unchanged = step.after && step.after == step_.after;
  step_ = step;
  if (step_due_.holds_for(is_unchanged, now.boot, step.after.value_or(kCalmBeforeStep)))
    work_->take(now, WorkWanted{.work = Work::kSecret, .despite_unwell = !step.waits_for.empty()});
}

void VariableChanges::describe(NodeStatus& status) const {
  if (!own_)
    return;
  // Only a warning: operators wait for HEALTHY before they change the next node.
  for (const auto& [name, fingerprints] : own_->own) {
    const std::string nodes =
        name == kWantedSecret || name == kSecretStage ? "" : agreement_.differing(name);
    if (!nodes.empty())
      status.warn("variable-differs", "",
                  name + " differs on " + nodes + ": all live nodes need the same value.");
  }
  passwords_.describe(*own_, status);

  if (!settings_.pending.empty())
    status.warn(
        "restart-pending", "",
        "the change of " + enumerated(settings_.pending, ", ") + " waits for a rolling restart.");
  for (const std::string& name :
       settings_have_settled_ ? settings_.overridden : std::set<std::string>{}) {
    status.warn("setting-overridden", status.self_name,
                name +
                    " of POSTGRES_SETTINGS is not in effect: Patroni keeps another value, from "
                    "patronictl edit-config or because the cluster needs it.");
  }

  const auto is_behind = [](const NodeVariables& other) {
    return other.node.lives() && changes_secret(other.variables);
  };
  if (!changes_secret(own_->own) && std::ranges::none_of(agreement_.others, is_behind))
    return;
  const bool has_begun = agreement_.differing(kWantedSecret).empty() && agreement_.untold().empty();
  status.add({"secret-changes", "",
              "the cluster secret changes with POSTGRES_REPLICATION_PASSWORD, for which each node "
              "restarts twice, one at a time" +
                  (step_.waits_for.empty() ? "." : ". This waits for " + step_.waits_for + "."),
              has_begun ? Severity::kError : Severity::kWarning});
}

}  // namespace fluxpg::supervisor
