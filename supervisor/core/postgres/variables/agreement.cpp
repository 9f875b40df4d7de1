#include "supervisor/core/postgres/variables/agreement.hpp"

#include <algorithm>

namespace fluxpg::supervisor {

namespace {

template <class Condition>
std::string live_names(const std::vector<NodeVariables>& nodes, Condition condition) {
  std::set<std::string> found;
  for (const NodeVariables& each : nodes) {
    if (each.node.lives() && condition(each))
      found.insert(each.node.name);
  }
  return enumerated({found.begin(), found.end()}, ", ");
}

}  // namespace

bool have_same(const Variables& a, const Variables& b, const std::string& name) {
  if (!a.contains(name) || !b.contains(name))
    return a.contains(name) == b.contains(name);
  return std::ranges::find_first_of(a.at(name), b.at(name)) != a.at(name).end();
}

std::string Agreement::differing(const std::string& name) const {
  return live_names(others, [&](const NodeVariables& other) {
    return !other.variables.empty() && !have_same(self.variables, other.variables, name);
  });
}

std::string Agreement::untold() const {
  return live_names(others, [](const NodeVariables& other) {
    return other.variables.empty() && !other.is_outside();
  });
}

bool Agreement::agreed(const std::string& name) const {
  int lead = self.node.role == EtcdRole::kVoter ? 1 : 0;
  for (const NodeVariables& other : others) {
    if (other.node.role == EtcdRole::kVoter)
      lead += other.node.lives() ? 1 : -1;
  }
  return lead > 0 && untold().empty() && differing(name).empty();
}

Agreement agreement_in(const ClusterView& view) {
  Agreement agreement;
  const NodeId primary = view.primary();
  for (const NodeView& node : view.nodes()) {
    NodeVariables& each = node.id == view.self() ? agreement.self : agreement.others.emplace_back();
    each.node = node;
    if (const auto* said = view.part_of<VariablesReport>(node.id))
      each.variables = said->variables;
    const health::Report* report = view.report_of(node.id);
    each.is_primary = report != nullptr && node.id == primary && report->answers;
    each.serves = each.is_primary || (report != nullptr && report->streams);
  }
  return agreement;
}

}  // namespace fluxpg::supervisor
