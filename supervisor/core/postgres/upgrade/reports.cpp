#include "supervisor/core/postgres/upgrade/reports.hpp"

#include <algorithm>

namespace fluxpg::supervisor {

namespace {

std::string lack_of(const std::string& name, const UpgradeReport& report,
                    const UpgradeSettings& settings) {
  const std::string major = std::to_string(settings.wanted_major);
  if (report.wanted_major != settings.wanted_major)
    return "POSTGRES_VERSION=" + major + " on " + name;
  if (!report.has_programs)
    return "an image with PostgreSQL " + major + " on " + name;
  if (!report.is_calm)
    return "PostgreSQL on " + name + " to work for " + whole_seconds(settings.calm_for) +
           " without a break";
  if (report.is_busy && report.stage == UpgradeStage::kNone)
    return name + " to clear the last attempt away";
  return "";
}

}  // namespace

UpgradeAttempts merged(UpgradeAttempts own, const UpgradeAttempts& other) {
  if (other.database != own.database)
    return own;
  if (other.begun > own.begun)
    own.failure = other.failure;
  if (other.begun == own.begun)
    own.failure = std::max(own.failure, other.failure);
  own.begun = std::max(own.begun, other.begun);
  own.excused = std::max(own.excused, other.excused);
  return own;
}

std::vector<const gossip::NodeInfo*> upgrade_participants(const Now& now,
                                                          const Observation& observed,
                                                          const record::PatroniCluster& cluster) {
  const auto listed = observed.listing.listed(now);
  std::vector<const gossip::NodeInfo*> nodes{&observed.gossip.self()};
  for (const auto& [id, member] : observed.gossip.members()) {
    const bool belongs =
        listed.contains(member.info.address) || cluster.members.contains(member.info.name);
    if (belongs && observed.alive(id))
      nodes.push_back(&member.info);
  }
  return nodes;
}

std::optional<LeadingAttempt> leading_attempt(const ClusterView& view) {
  const auto reports = view.parts<UpgradeReport>();
  const auto found =
      std::ranges::max_element(reports, {}, [](const auto& each) { return each.second->stage; });
  if (found == reports.end() || found->second->stage == UpgradeStage::kNone)
    return std::nullopt;
  return LeadingAttempt{found->first, *found->second};
}

UpgradeStage leading_stage(const ClusterView& view) {
  const auto leading = leading_attempt(view);
  return leading ? leading->report.stage : UpgradeStage::kNone;
}

std::string obstacle_to_upgrade(const Now& now, const Observation& observed,
                                const record::PatroniCluster& cluster, const ClusterView& view) {
  if (!observed.listing.has_good_answer() || observed.instances == 0)
    return "the list of nodes";
  auto silent = observed.listing.listed(now);
  for (const gossip::NodeInfo* node : upgrade_participants(now, observed, cluster)) {
    silent.erase(node->address);
    const auto* report = view.part_of<UpgradeReport>(node->id);
    std::string lack =
        lack_of(node->name, report == nullptr ? UpgradeReport{} : *report, observed.config.upgrade);
    if (!lack.empty())
      return lack;
  }
  if (!silent.empty())
    return "the listed node " + *silent.begin() + " to answer";
  return "";
}

}  // namespace fluxpg::supervisor
