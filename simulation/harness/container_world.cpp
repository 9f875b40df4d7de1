#include "simulation/harness/container_world.hpp"

#include <algorithm>

#include "simulation/harness/containers/failure.hpp"
#include "simulation/harness/traces.hpp"

namespace fluxpg::harness {

ContainerWorld::ContainerWorld(const Site& site, const Writers& writers)
    : site_(site), writers_(writers), faults_(site), was_voter_(site.machines.size()) {
  for (Node node = 0; node < nodes(); ++node) {
    const NodeView view = site_.observer.view(node);
    data_.push_back(view.identity);
    databases_.push_back(view.system_id);
  }
  advance();
}

void ContainerWorld::tell_ended(std::size_t faults) const {
  if (faults > 0)
    site_.tell(std::to_string(faults) + (faults == 1 ? " fault ends" : " faults end"));
}

void ContainerWorld::end_faults() {
  tell_ended(faults_.end_all(now()));
}

void ContainerWorld::advance() {
  tell_ended(faults_.advance(now()));
  for (Node node = 0; node < nodes(); ++node) {
    if (is_voter(node))
      was_voter_[node] = site_.observer.view(node).identity->second;
  }
  if (!first_primary_)
    first_primary_ = primary();
}

std::size_t ContainerWorld::members() const {
  const auto cluster = site_.observer.cluster();
  return cluster ? cluster->members.size() : 0;
}

std::size_t ContainerWorld::voters() const {
  const auto cluster = site_.observer.cluster();
  if (!cluster)
    return 0;
  return static_cast<std::size_t>(
      std::count_if(cluster->members.begin(), cluster->members.end(),
                    [](const EtcdMember& member) { return !member.learner; }));
}

bool ContainerWorld::works(Node node) const {
  const NodeView view = site_.observer.view(node);
  return view.daemon && view.etcd && view.etcd->leader != 0;
}

bool ContainerWorld::is_member(Node node) const {
  const auto cluster = site_.observer.cluster();
  const auto identity = site_.observer.view(node).identity;
  return cluster && identity && identity->first == cluster->cluster &&
         cluster->find(identity->second) != nullptr;
}

bool ContainerWorld::is_voter(Node node) const {
  const auto cluster = site_.observer.cluster();
  return is_member(node) && cluster &&
         !cluster->find(site_.observer.view(node).identity->second)->learner;
}

bool ContainerWorld::evicted(Node node) const {
  const auto cluster = site_.observer.cluster();
  return was_voter_[node] && cluster && cluster->find(*was_voter_[node]) == nullptr;
}

bool ContainerWorld::confirms(Node node) const {
  const auto cluster = site_.observer.cluster();
  return cluster && cluster->synchronous &&
         cluster->synchronous->contains(site_.observer.view(node).name);
}

// The search visits every node, so its result holds for a second.
bool ContainerWorld::forgotten(Node node) const {
  Traces& traces = traces_[node];
  if (now() < traces.valid_until)
    return traces.places.empty();
  const std::string places = traces_of(site_.machines, site_.observer, node);
  if (places != traces.places)
    site_.tell(name(node) + (places.empty() ? " is forgotten" : " is still in " + places));
  traces = {places, now() + seconds(1)};
  return places.empty();
}

std::optional<scenario::Node> ContainerWorld::node_of(const std::string& member) const {
  for (Node node = 0; node < nodes(); ++node) {
    const auto identity = site_.observer.view(node).identity;
    if (identity && hex(identity->second) == member)
      return node;
  }
  return std::nullopt;
}

std::optional<scenario::Node> ContainerWorld::remover() const {
  const auto cluster = site_.observer.cluster();
  return cluster && cluster->remover ? node_of(*cluster->remover) : std::nullopt;
}

std::optional<scenario::Node> ContainerWorld::leader() const {
  const auto cluster = site_.observer.cluster();
  return cluster ? node_of(hex(cluster->leader)) : std::nullopt;
}

bool ContainerWorld::decision_open() const {
  const auto cluster = site_.observer.cluster();
  return cluster && cluster->record && cluster->record->outcome.empty();
}

std::optional<scenario::Node> ContainerWorld::victim() const {
  const auto cluster = site_.observer.cluster();
  return decision_open() && cluster->record->kind == "remove" ? node_of(cluster->record->member)
                                                              : std::nullopt;
}

std::string ContainerWorld::last_rule() const {
  std::string rule;
  const auto cluster = site_.observer.cluster();
  if (!cluster)
    return rule;
  for (const Decision& decision : cluster->history) {
    if (decision.kind == "remove" && decision.outcome == "done")
      rule = decision.rule;
  }
  return rule;
}

scenario::Status ContainerWorld::status(Node node) const {
  const auto says = site_.observer.view(node).says;
  return says ? says->status : scenario::Status{};
}

std::string ContainerWorld::names(const std::vector<Node>& nodes) const {
  std::string text;
  for (const Node node : nodes)
    text += (text.empty() ? "" : ", ") + site_.machines[node].name;
  return text;
}

// If a fault has no effect, the run tests nothing, so it ends.
void ContainerWorld::carry_out(const scenario::ResolvedFault& fault) {
  std::string text = fault.fault + (fault.on.empty() ? "" : " on " + names(fault.on)) +
                     (fault.to.empty() ? "" : " to " + names(fault.to));
  if (!fault.with.empty())
    text += " with `" + fault.with + "`";
  if (fault.lasts)
    text += " for " + std::to_string(to_ms(*fault.lasts) / 1000) + " s";
  const Duration began = now();
  const FaultRecord& record = faults_.begin(fault, began);
  if (!record.in_force)
    throw NotInForce{text + " has no effect: " + record.problem};
  site_.tell(text + ", in force after " + std::to_string(to_ms(now() - began)) + " ms");
}

}  // namespace fluxpg::harness
