#include "supervisor/core/agent/upkeep.hpp"

#include <bit>

#include "base/day.hpp"
#include "supervisor/core/postgres/health/diagnosis.hpp"
#include "supervisor/core/report/work.hpp"
#include "supervisor/core/view/describe.hpp"

namespace fluxpg::supervisor {

namespace {

bool restart_is_announced(const ClusterView& view) {
  return std::ranges::any_of(view.parts<WorkReport>(),
                             [](const auto& each) { return each.second->work == Work::kRestart; });
}

int lag_level(const ClusterView& view, Duration max_lag) {
  const double lag = view.vitals_of(view.self()).value_or(Vitals{}).lag_seconds.value_or(0);
  const double first_step = std::max(1.0, to_seconds(max_lag) / 2);
  return static_cast<int>(std::bit_width(static_cast<std::uint64_t>(lag / first_step)));
}

}  // namespace

// ---- this node's report ----

void Upkeep::publish(const Now& now, const ReportPart& part) {
  with_.view.take(now.boot, {with_.view.self(), part});
  report_.set(now.boot, part, with_.out);
}

void Upkeep::take(const Now& now, const ServerExamined& examined) {
  std::string sick = std::move(findings_.sick);
  findings_ = examined.findings;
  findings_.sick = std::move(sick);
  findings_.restart_is_planned = restart_is_announced(with_.view);
  const bool could_commit = !examined_ || examined_->fault.empty();
  examined_ = report_of(findings_, now.boot, with_.config.sick_after);
  if (examined_->primary && examined_->fault.empty() != could_commit) {
    with_.out.info(could_commit
                       ? "A new session cannot commit on this node: " + examined_->fault + "."
                       : "A new session can commit on this node.");
  }
  publish_vitals(now);
  share_cores(now);
}

void Upkeep::publish_vitals(const Now& now) {
  const ClusterView& view = with_.view;
  health::Report report = *examined_;
  disk_.fill(report);
  pages_.fill(report);
  report.wants_sound_copy = with_.sound.request();
  report.lag_level = lag_level(view, with_.config.replica_max_lag);
  if (const health::Report* primary = view.report_of(view.primary());
      primary != nullptr && !report.primary) {
    report.hears_primary = true;
    report.primary_commits = primary->commits();
  }
  if (const auto intact =
          static_cast<std::int64_t>(report.damage_id == 0 ? 0 : backups().figures["intact"]);
      intact > 0)
    report.intact_backup = utc_text(wall_from_unix_ms(intact * 1000), "%FT%T.000Z");
  publish(now, std::optional(std::move(report)));
}

void Upkeep::share_cores(const Now& now) {
  cores_.look(findings_.is_sampled ? std::optional(findings_.sample) : std::nullopt, now.boot);
  if (shares_cores_ != cores_.are_needed())
    with_.out.push(ShareCores{cores_.are_needed()});
  shares_cores_ = cores_.are_needed();
}

void Upkeep::take(const Now& now, const DiagnosisSeen& seen) {
  control_file_is_damaged_ = seen.control_file_is_damaged;
  const Repair& repair = with_.work.repair();
  DiagnosisReport said = seen.report;
  said.needs_operator = repair.needs_operator();
  if (const auto& standstill = repair.ladder().standstill())
    said.stuck = standby_stuck(with_.config.name, report::trouble_of(*standstill)).text;
  said.repair = with_.work.replacement_wait();
  publish(now, said == DiagnosisReport{} ? std::nullopt : std::optional(said));
}

// ---- the disk, dumps and backups ----

void Upkeep::take(const Now& now, const DiskSeen& seen) {
  const auto urgent_state = [this] {
    health::Report report;
    disk_.fill(report);
    return std::tuple(report.lacks_mb != 0, report.refuses, report.has_margin);
  };
  const auto before = urgent_state();
  disk_.take(now, with_.observer.observed(now), seen,
             {findings_.sample.needed, with_.upgrade.pauses_cluster()}, with_.out);
  // All else waits for the next examination.
  if (urgent_state() != before && with_.view.report_of(with_.view.self()) != nullptr)
    publish_vitals(now);
  if (!with_.config.runs_patroni)
    return;
  const bool is_upgraded = with_.upgrade.stage() != UpgradeStage::kNone;
  dumps_.take(now, disk_.seen(), {routing_.server().state, backups().figures, is_upgraded},
              with_.out);
  publish(now, dumps_.report());
}

void Upkeep::take(const Now& now, const WalHoldersSeen& seen) {
  disk_.take(now, seen, with_.database.cluster(), with_.out);
}

// The report is seconds old, and the repository stops giving out the latest state as soon as an
// upgrade begins.
ToolReport Upkeep::backups() const {
  ToolReport report = backups_;
  if (report.summary.empty())
    return report;
  const std::string& database = with_.observer.database();
  const bool is_of_other =
      !report.database.empty() && !database.empty() && report.database != database;
  if (with_.upgrade.stage() >= UpgradeStage::kNotes || is_of_other) {
    report.summary =
        "the backups reach only the time before the upgrade, until the first one after it is "
        "complete";
    report.figures.erase("at_risk");
  }
  report.figures["problems"] = static_cast<double>(
      std::ranges::count(report.conditions, Severity::kError, &Problem::severity));
  return report;
}

// ---- clients ----

void Upkeep::take(const Now&, const ServerSeen& seen) {
  routes_ = true;
  routing_.take(seen);
  pool_.follow(seen, with_.out);
}

void Upkeep::take(const Now& now, const RouterSeen& seen) {
  pool_.take(seen, with_.out);
  publish(now, pool_.reads());
}

void Upkeep::take(const Now& now, const TrafficSeen& seen) {
  publish(now, std::optional(with_.work.placement().report(with_.config, seen)));
}

LeaderWatch Upkeep::route(const Now& now, const Observation& observed) {
  if (!routes_)
    return LeaderWatch::kCalm;
  const RouteReport own = routing_.report(now);
  const RouteReport* published = with_.view.part_of<RouteReport>(with_.view.self());
  if (published == nullptr || *published != own) {
    publish(now, std::optional(own));
    route_has_news_ = true;
  }
  routing_.decide(now, observed, with_.database.cluster(), route_has_news_, with_.out);
  route_has_news_ = false;
  return routing_.leader_watch();
}

// ---- once a second ----

void Upkeep::tick(const Now& now, const Observation& observed) {
  Effects& out = with_.out;
  const ClusterView& view = with_.view;
  report_.meet(now.boot, view.cluster(), view.all_nodes());
  if (const auto variables = variables_.report())
    publish(now, variables);
  variables_.tick(now, observed, routing_.server().changes, out);
  pages_.tick(out);
  pool_.tick(routing_.route(), out);
  // A slot's copy moves on only at a record that PostgreSQL writes every 15 s, and never while
  // idle.
  if (view.primary() == view.self() &&
      std::ranges::contains(slot_problems(view), Severity::kError, &Problem::severity))
    out.push(AdvanceSlots{});
  if (with_.config.runs_patroni && !with_.database.setup().is_over())
    out.push(ReadSetupFiles{});
  report_.repeat(now.boot, out);
}

void Upkeep::describe(const Now& now, NodeStatus& status) const {
  if (control_file_is_damaged_)
    status.withdraw("other-database");  // it may have any identifier
  const bool seems_healthy = status.problems.empty() && status.writable.value_or(false);
  if (seems_healthy && !findings_.untried_ports.empty())
    status.add(
        {"starting", status.self_name,
         "port " + findings_.untried_ports.front() + " of this node has not led to a server yet"});
  variables_.describe(status);
  routing_.describe(now, status);
  pool_.describe(findings_.sample, status);
  describe_findings(with_.view, status);

  const ToolReport report = backups();
  add_conditions(report, status);
  status.backups = report.summary;
  status.backup_figures = report.figures;
  dumps_.describe(now, status);
  disk_.describe(with_.config, status);

  // The standbys complain that they cannot reach the primary.
  if (with_.upgrade.pauses_cluster())
    std::erase_if(status.problems, [](const Problem& each) {
      return each.code == "program-fails" && each.subject == "PostgreSQL";
    });
}

}  // namespace fluxpg::supervisor
