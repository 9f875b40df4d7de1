#include "base/search.hpp"
#include "base/text.hpp"
#include "supervisor/core/view/describe.hpp"

namespace fluxpg::supervisor {

namespace {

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
