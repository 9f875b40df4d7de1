#include "supervisor/core/postgres/health/wear.hpp"

#include <algorithm>

namespace fluxpg::supervisor::health {

namespace {

// It waits for a sound copy to clone.
bool is_left_behind(const Report& report) {
  return report.wants_sound_copy != 0 && !report.primary && !report.streams;
}

}  // namespace

void describe_pages(const NamedReports& reports, supervisor::NodeStatus& status) {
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

void describe_settings(const NamedReports& reports, supervisor::NodeStatus& status) {
  for (const auto& [name, report] : reports) {
    if (!report->refused_settings.empty()) {
      status.add(
          {"settings-refused", name,
           "PostgreSQL on " + name +
               " did not start with the new settings, and runs with the last ones that worked: " +
               report->refused_settings});
    }
  }
}

}  // namespace fluxpg::supervisor::health
