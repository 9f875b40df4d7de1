#include "supervisor/core/postgres/failover/failover_keys.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "base/guard.hpp"

namespace fluxpg::supervisor {

using What = etcd::Compare::What;

bool FailoverKeys::take_cluster(const Now& now, const std::string& app, const etcd::RangeResult& range) {
  const std::int64_t before = std::exchange(cluster_, {}).leader_revision;
  const std::size_t prefix = record::patroni_prefix(app).size();
  for (const etcd::KeyValue& kv : range.kvs) cluster_.take(std::string_view(kv.key).substr(prefix), kv.value, kv.mod_revision);
  if (cluster_.leader_revision == before) return false;
  primary_since_ = now.boot;
  return true;
}

void FailoverKeys::take_promises(const std::string& app, const etcd::RangeResult& range) {
  promises_.clear();
  const std::size_t prefix = record::promises_prefix(app).size();
  for (const etcd::KeyValue& kv : range.kvs) promises_[kv.key.substr(prefix)] = {record::promise_from_json(kv.value), kv.mod_revision};
}

FailoverKeys::Written FailoverKeys::written_by(const std::string& standby) const {
  const auto found = promises_.find(standby);
  return found == promises_.end() ? Written{} : found->second;
}

bool FailoverKeys::has_promised(const std::string& standby) const {
  return promise_of(standby).leader_revision == cluster_.leader_revision;
}

bool FailoverKeys::all_have_promised() const {
  return std::ranges::all_of(cluster_.standbys, [this](const auto& standby) { return has_promised(standby); }) ||
         !holds(Guard::kAllStandbysPromise);
}

bool FailoverKeys::all_use_names() const {
  return std::ranges::all_of(cluster_.members, [this](const auto& member) { return promises_.count(member.first) > 0; });
}

etcd::Txn FailoverKeys::put_promise(const AgentConfig& config, const record::Promise& promise, bool same_leader) const {
  const std::string key = record::promise_key(config.app, config.name);
  std::vector<etcd::Compare> compares{{What::kModRevision, key, written_by(config.name).revision}};
  if (same_leader) compares.push_back({What::kModRevision, record::patroni_prefix(config.app) + "leader", cluster_.leader_revision});
  return {std::move(compares), {etcd::Put{key, record::to_json(promise), {}}}};
}

// Everything that the standbys agreed on must still be true when the transaction arrives.
std::vector<etcd::Compare> FailoverKeys::unchanged(const std::string& app) const {
  CHECK(!cluster_.standbys.empty() && all_have_promised());
  const std::string patroni = record::patroni_prefix(app);
  std::vector<etcd::Compare> result{{What::kModRevision, patroni + "leader", cluster_.leader_revision}};
  if (!holds(Guard::kHandOverCompares)) return result;
  result.push_back({What::kModRevision, patroni + "sync", cluster_.sync_revision});
  result.push_back({What::kModRevision, patroni + "config", cluster_.config_revision});
  for (const std::string& standby : cluster_.standbys)
    result.push_back({What::kModRevision, record::promise_key(app, standby), written_by(standby).revision});
  return result;
}

etcd::Txn FailoverKeys::remove_member(const std::string& app) const {
  const std::string patroni = record::patroni_prefix(app);
  std::vector<etcd::Write> writes{etcd::Delete{patroni + "members/" + cluster_.primary}};
  if (!cluster_.status.empty()) writes.emplace_back(etcd::Put{patroni + "status", cluster_.status + " ", {}});
  return {unchanged(app), std::move(writes)};
}

etcd::Txn FailoverKeys::delete_leader(const Now& now, const std::string& app) const {
  const std::string patroni = record::patroni_prefix(app);
  // Also writes /sync again. The old primary only knows its old revision, so it cannot reduce the
  // list of standbys and continue alone.
  // The order matters, because Patroni applies the changes one by one.
  std::vector<etcd::Write> writes{etcd::Delete{patroni + "leader"}};
  if (holds(Guard::kSyncIsRewritten)) writes.emplace_back(etcd::Put{patroni + "sync", cluster_.sync, {}});
  const record::ReplacedPrimary replaced{cluster_.primary, cluster_.standbys, unix_ms(now.wall)};
  writes.emplace_back(etcd::Put{record::replaced_key(app), record::to_json(replaced), {}});
  return {unchanged(app), std::move(writes)};
}

}  // namespace fluxpg::supervisor
