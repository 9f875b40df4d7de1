#include "supervisor/core/etcd/bootstrap/postgres_copies.hpp"

#include <algorithm>
#include <map>
#include <tuple>

namespace fluxpg::supervisor {

using gossip::DataState;
using gossip::NodeInfo;
using verdict::DatabaseCopy;

namespace {

bool is_known(const NodeInfo& info) {
  return !info.system_id.empty() && info.timeline != 0;
}

auto place(const NodeInfo& info) {
  return std::tuple(info.timeline, info.lsn);
}
auto place(const DatabaseCopy& copy) {
  return std::tuple(copy.timeline, copy.lsn);
}

}  // namespace

PostgresCopies copies_among(const std::vector<const NodeInfo*>& nodes) {
  PostgresCopies result;
  std::map<std::string, std::vector<NodeAt>> holders;  // by the system identifier
  for (const NodeInfo* info : nodes) {
    if (info->data != DataState::kOnlyPostgres)
      continue;
    if (!is_known(*info)) {
      result.doubts.emplace_back(doubt::UnknownCopy{{info->name, info->address}});
      continue;
    }
    const auto replaces_it = [info](const NodeInfo* other) {
      return other->data == DataState::kOnlyPostgres &&
             succeeds(*other, info->system_id, info->timeline);
    };
    if (std::ranges::any_of(nodes, replaces_it))
      continue;
    holders[info->system_id].push_back({info->name, info->address});
    const bool further = !result.furthest || place(*info) > place(*result.furthest);
    if (further)
      result.furthest = DatabaseCopy{info->system_id, info->id, info->timeline, info->lsn};
  }
  // Only a person can say which of two databases is the right one.
  if (holders.size() > 1)
    result.doubts.emplace_back(doubt::SeveralDatabases{std::move(holders)});
  if (!result.doubts.empty())
    result.furthest.reset();
  return result;
}

bool agrees(const NodeInfo& own, const verdict::FoundingPlan& plan, const NodeInfo* leader) {
  const auto& database = plan.database;
  const bool leads = database && database->node == own.id;
  if (own.data != DataState::kOnlyPostgres)
    return !leads;
  if (!database || !is_known(own))
    return false;
  if (own.system_id != database->system_id)
    return leader != nullptr && leader->system_id == database->system_id &&
           succeeds(*leader, own.system_id, own.timeline);
  return leads ? place(own) == place(*database) : place(own) <= place(*database);
}

}  // namespace fluxpg::supervisor
