#include "supervisor/core/view/describe.hpp"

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
  using Kind = Activity::Kind;
  status.doing.push_back({what,
                          "",
                          {},
                          report.work == health::kClones || report.work == health::kRestores
                              ? Kind::kCopy
                              : Kind::kOther,
                          name,
                          name + " " + report.work});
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

}  // namespace fluxpg::supervisor
