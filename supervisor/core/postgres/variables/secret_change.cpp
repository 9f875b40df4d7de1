#include "supervisor/core/postgres/variables/secret_change.hpp"

#include <algorithm>
#include <tuple>

namespace fluxpg::supervisor {

namespace {

Fingerprints stage_of(const Variables& variables) {
  return variables.contains(kSecretStage) ? variables.at(kSecretStage) : Fingerprints{};
}

// The lowest goes next. The primary is the last of each stage, so that it hands over only once.
std::tuple<Fingerprints, bool, NodeId> place_in_line(const NodeVariables& each) {
  return {stage_of(each.variables), each.is_primary, each.node.id};
}

// True unless it is forgotten by etcd and Flux, or another node has its name.
bool is_expected(const NodeView& node, const Agreement& agreement,
                 const std::set<std::string>& listed) {
  if (node.role != EtcdRole::kNone)
    return true;
  const auto replaces = [&node](const NodeVariables& other) {
    return other.node.id != node.id && other.node.name == node.name && other.node.lives();
  };
  return listed.contains(node.endpoint.address) && !replaces(agreement.self) &&
         std::ranges::none_of(agreement.others, replaces);
}

}  // namespace

bool changes_secret(const Variables& variables) {
  return variables.contains(kSecretStage) && stage_of(variables) != Fingerprints{"3"};
}

SecretStep secret_step(const Agreement& agreement, const std::set<std::string>& listed) {
  const NodeVariables& self = agreement.self;
  if (const std::string names = agreement.differing(kWantedSecret); !names.empty())
    return {std::nullopt, "the same password on " + names};
  // A node that was away during the whole change gets no reports either, but it does not serve.
  if (const std::string names = agreement.untold(); !names.empty() && self.serves)
    return {std::nullopt, "news from " + names};
  std::string unwell = self.serves ? "" : self.node.name;
  bool is_next = true;
  for (const NodeVariables& other : agreement.others) {
    const bool takes_part = other.node.lives() && !other.variables.empty();
    if (takes_part && place_in_line(other) < place_in_line(self))
      is_next = false;
    if (is_expected(other.node, agreement, listed) && !(takes_part && other.serves))
      unwell = other.node.name;
  }
  if (unwell.empty())
    return {is_next ? std::optional(kCalmBeforeStep) : std::nullopt, ""};
  const bool is_first_step = stage_of(self.variables) == Fingerprints{"1"};
  return {is_next && is_first_step ? std::optional(kPatienceWithUnwell) : std::nullopt,
          "a working database on " + unwell};
}

}  // namespace fluxpg::supervisor
