#include "supervisor/core/view/describe.hpp"

#include "base/search.hpp"
#include "base/text.hpp"

namespace fluxpg::supervisor {

using health::Report;

namespace {

using NamedReports = std::vector<std::pair<std::string, const Report*>>;

std::string in_mb(std::uint64_t count) {
  return std::to_string(count) + " MB";
}

void describe_member(const std::string& name, const Report& report, const Report* primary,
                     NodeStatus& status) {
  if (&report != primary && !report.fault.empty() && !report.down)
    status.add({"standby-fails", name, name + " does not work: " + report.fault});
  if (!report.stopped.empty()) {
    status.add({"process-stopped", name,
                "a signal or a debugger has stopped the " + report.stopped + " on " + name,
                report.only_session_stopped ? Severity::kWarning : Severity::kError});
  }
  if (report.lacks_module) {
    status.add({"module-missing", name,
                "PostgreSQL on " + name +
                    " runs without fluxpg's module, so it may show unconfirmed commits and cannot "
                    "serve the pool"});
  }
  for (const auto& [port, fault] : report.ports) {
    if (!fault.empty())
      status.add({"port-fails", name, "port " + port + " of " + name + " " + fault,
                  Severity::kError, port});
  }
  if (!report.refused_settings.empty()) {
    status.add(
        {"settings-refused", name,
         "PostgreSQL on " + name +
             " did not start with the new settings, and runs with the last ones that worked: " +
             report.refused_settings});
  }
  if (report.lacks_mb != 0) {
    status.add({"disk-full", name,
                "the disk of " + name + " is full: free " + in_mb(report.lacks_mb) + " there" +
                    (report.fills.empty() ? "" : ". It holds " + report.fills)});
  }
  if (report.work.empty())
    return;
  const std::uint64_t total =
      report.total_mb == 0 && primary != nullptr ? primary->total_mb : report.total_mb;
  std::string what = name + " " + report.work;
  if (report.done_mb != 0)
    what += ": " + in_mb(report.done_mb);
  if (report.done_mb != 0 && report.done_mb <= total)
    what += " of " + in_mb(total) + ", " + std::to_string(100 * report.done_mb / total) + " %";
  const bool copies = report.work == health::kClones || report.work == health::kRestores;
  const auto kind = copies ? Activity::Kind::kCopy : Activity::Kind::kOther;
  status.doing.push_back({what, "", {}, kind, name, name + " " + report.work});
}

// It waits for a sound copy to clone.
bool is_left_behind(const Report& report) {
  return report.wants_sound_copy != 0 && !report.primary && !report.streams;
}

void describe_pages(const NamedReports& reports, NodeStatus& status) {
  std::string backup;
  for (const auto& [name, report] : reports) {
    if (!report->damaged.empty()) {
      status.add(
          {"pages-damaged", name,
           name + " has damaged pages in " + report->damaged +
               (report->damaged_indexes.empty() ? "" : ". The primary rebuilds damaged indexes")});
    } else if (report->doubts_pages) {
      status.add({"pages-damaged", name,
                  "PostgreSQL on " + name +
                      " has read a page with a wrong checksum. The node checks all its files"});
    }
    backup = std::max(backup, report->intact_backup);
  }
  const auto is_damaged = [](const auto& each) { return each.second->damage_id != 0; };
  const auto may_take_over = [](const auto& each) {
    return each.second->damage_id == 0 && !each.second->down && !is_left_behind(*each.second);
  };
  if (std::ranges::none_of(reports, is_damaged) || std::ranges::any_of(reports, may_take_over))
    return;
  std::string older;
  for (const auto& [name, report] : reports) {
    if (report->damage_id != 0 || !is_left_behind(*report) || !report->answers)
      continue;
    older += name +
             " cannot follow the primary, but keeps an older copy in which no damage is known. To "
             "get a table back, run pg_dump -U "
             "postgres -t TABLE DATABASE in that node's container, and load the result into the "
             "primary. ";
  }
  status.add({"no-sound-copy", "",
              std::string(older.empty() ? "every running node has"
                                        : "every node with the present data has") +
                  " damaged pages, so nothing is replaced or deleted. " + older +
                  (backup.empty() ? "No intact backup is known"
                                  : "The newest intact backup ended at " + backup)});
}

void describe_writes(const Report* leader, const std::string& name, NodeStatus& status) {
  status.writable = leader->commits();
  if (leader->busy) {
    status.warn(
        "primary-busy", name,
        "the primary " + name +
            " is busy: many more sessions compute than it has cores, so all statements are slow");
  }
  if (leader->refuses && leader->fit) {
    status.add({"writes-refused", name,
                "the primary " + name +
                    " refuses writes, because a disk is full. Reads work. Free space with BEGIN "
                    "READ WRITE; DROP TABLE ...; COMMIT "
                    "or with TRUNCATE in its place. Writes then return by themselves"});
  } else if (!leader->sick.empty()) {
    status.add({"primary-sick", name, "the primary " + name + " is sick: " + leader->sick});
  } else if (!leader->commits()) {
    status.add({"cannot-commit", name,
                "a new session cannot commit on the primary " + name + ": " + leader->fault});
  } else if (leader->alone && status.commits == Commits::kUnknown && status.members.size() > 1 &&
             status.problems.empty()) {
    // Patroni's keys are read later.
    status.add({"one-disk", "", "no standby confirms the commits of the primary " + name + " yet"});
  }
}

void describe_warnings(const std::string& node, const WarningsReport& report, NodeStatus& status) {
  for (const WarningsReport::Warning& warning : report.warnings) {
    const auto* kind = std::ranges::find(kWarningKinds, warning.kind, &WarningKind::name);
    if (kind == std::end(kWarningKinds))
      continue;
    const Problem problem{kind->code, kind->code == "out-of-memory" ? node : "", warning.text,
                          kind->severity, warning.subject};
    // Around a failover, two primaries report the same.
    const auto& told = problem.severity == Severity::kWarning ? status.warnings : status.problems;
    if (!std::ranges::contains(told, problem.id(), &Problem::id))
      status.add(problem);
  }
}

// The agent tells of this node's own files and its own repair.
void describe_diagnosis(const std::string& node, const DiagnosisReport& said, bool is_own,
                        NodeStatus& status) {
  if (said.failing.contains("PostgreSQL") || !said.stuck.empty())
    status.withdraw("not-confirming", node);
  Problem* vague = find_where(status.problems, [&node](const Problem& problem) {
    return problem.code == "not-confirming" && problem.node == node;
  });
  if (vague != nullptr && !said.start.empty())
    *vague = not_confirming(node, said.start + ", and reports no error");
  for (const std::string program : {"fluxpgd", "etcd", "PostgreSQL"}) {
    const auto failure = said.failing.find(program);
    if (failure == said.failing.end() || (is_own && program == "fluxpgd"))
      continue;
    const Code code = failure->second.is_damage ? Code("data-damaged") : Code("program-fails");
    status.add({code, node, program + " on " + node + " " + failure->second.text, Severity::kError,
                program});
  }
  if (!said.kept.empty()) {
    status.warn("own-commits-kept", node,
                node + " keeps its former database in " + said.kept +
                    ", because that may hold commits which the cluster lacks. Take what you need, "
                    "then delete it: fluxpg never does");
  }
  if (is_own)
    return;
  if (!said.needs_operator.empty())
    status.add(remedy_failed(node, said.needs_operator));
  status.add({"standby-stuck", node, said.stuck});
  if (said.repair)
    status.doing.push_back({"replacing the unusable data of " + node,
                            *said.repair,
                            {},
                            Activity::Kind::kRepair,
                            node});
}

// The live standbys that could not serve this slot after a promotion, as "A or B".
std::string standbys_without(const ClusterView& view, const std::string& slot) {
  const auto is_copy = [&slot](const SlotsReport::Slot& each) {
    return each.name == slot && each.copy && !each.lost;
  };
  std::set<std::string> names;
  for (const NodeView& node : view.nodes()) {
    const bool is_standby =
        node.patroni_role == PostgresRole::kReplica && node.state == gossip::State::kAlive;
    const auto* report = view.part_of<SlotsReport>(node.id);
    if (is_standby && (report == nullptr || std::ranges::none_of(report->slots, is_copy)))
      names.insert(node.name);
  }
  return joined({names.begin(), names.end()}, " or ");
}

}  // namespace

void describe_vitals(const ClusterView& view, NodeStatus& status) {
  const Report* primary = view.report_of(view.primary());
  NamedReports reports;
  for (MemberRow& member : status.members) {
    if (const auto* reads = view.part_of<LocalReads>(member.node))
      member.reads = *reads;
    const Report* report = view.report_of(member.node);
    if (report == nullptr)
      continue;
    member.vitals = view.vitals_of(member.node);
    describe_member(member.name, *report, primary, status);
    reports.emplace_back(member.name, report);
  }
  describe_pages(reports, status);
  if (primary != nullptr)
    describe_writes(primary, view.name_of(view.primary()), status);
}

std::vector<Problem> slot_problems(const ClusterView& view) {
  std::vector<Problem> found;
  const auto* report = view.part_of<SlotsReport>(view.primary());
  if (report == nullptr)
    return found;
  for (const SlotsReport::Slot& slot : report->slots) {
    if (slot.copy)
      continue;  // it was a standby a moment ago
    if (slot.lost) {
      found.push_back({"slot-unprotected", "",
                       "the slot " + slot.name +
                           " was invalidated, because its consumer fell too far behind. Drop it, "
                           "and begin again",
                       Severity::kWarning});
    } else if (!slot.failover) {
      found.push_back({"slot-unprotected", "",
                       "a failover would lose the slot " + slot.name +
                           ", because it was made without the option failover",
                       Severity::kWarning});
    } else if (const std::string lacking = standbys_without(view, slot.name); !lacking.empty()) {
      found.push_back({"slot-not-copied", "",
                       "a failover to " + lacking + " would lose the slot " + slot.name +
                           ". It is copied at the latest when its consumer confirms new changes",
                       slot.active ? Severity::kError : Severity::kWarning, slot.name});
    }
  }
  return found;
}

void add_conditions(const ToolReport& report, NodeStatus& status, const std::string& node) {
  for (const Problem& each : report.conditions)
    status.add({each.code, node, each.text, each.severity, each.subject});
}

Creation creation_in(const ClusterView& view) {
  Creation creation;
  if (std::ranges::contains(view.nodes(), PostgresRole::kPrimary, &NodeView::patroni_role))
    return creation;
  for (const auto& [node, said] : view.parts<CreationReport>()) {
    if (!said->progress.empty())
      creation.progress = view.name_of(node) + " is " + said->progress;
    if (creation.error.empty() && !said->conditions.empty())
      creation.error = said->conditions.front().text;
  }
  return creation;
}

void describe_findings(const ClusterView& view, NodeStatus& status) {
  const Creation creation = creation_in(view);
  status.add({"creation-failed", "", creation.error});
  if (!creation.progress.empty()) {
    status.doing.push_back({creation.progress, ""});
  } else if (!creation.error.empty()) {
    status.doing.push_back({"creating the database", "the next attempt"});
  }
  if (const auto imports = view.parts<ImportReport>(); !imports.empty()) {
    const ImportReport& import = *imports.back().second;
    if (!import.progress.empty())
      status.doing.push_back({import.progress, ""});
    add_conditions(import, status);
  }
  for (const Problem& problem : slot_problems(view))
    status.add(problem);
  for (const NodeView& node : view.nodes()) {
    if (const auto* warnings = view.part_of<WarningsReport>(node.id))
      describe_warnings(node.name, *warnings, status);
    const auto* diagnosis = view.part_of<DiagnosisReport>(node.id);
    if (diagnosis != nullptr && node.state == gossip::State::kAlive)
      describe_diagnosis(node.name, *diagnosis, node.id == view.self(), status);
  }
}

}  // namespace fluxpg::supervisor
