#include "supervisor/core/postgres/failover/failover_keys.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "supervisor/core/observation/observation.hpp"
#include "supervisor/core/record/record.hpp"

namespace fluxpg::supervisor {

bool FailoverKeys::is_outdated(const etcd::RangeResult& range) const {
  return range.header.revision < revision_;
}

bool FailoverKeys::take_cluster(const std::string& app, const etcd::RangeResult& range) {
  const std::int64_t before = cluster_.leader_revision;
  cluster_ = patroni_keys_in(app, range);
  revision_ = range.header.revision;
  return cluster_.leader_revision != before;
}

void FailoverKeys::take_promises(const std::string& app, const etcd::RangeResult& range) {
  promises_.clear();
  const std::size_t prefix = record::promises_prefix(app).size();
  for (const etcd::KeyValue& kv : range.kvs)
    promises_[kv.key.substr(prefix)] = {record::promise_from_json(kv.value), kv.mod_revision};
}

FailoverKeys::Written FailoverKeys::written_by(const std::string& standby) const {
  const auto found = promises_.find(standby);
  return found == promises_.end() ? Written{} : found->second;
}

bool FailoverKeys::has_promised(const std::string& standby) const {
  return promise_of(standby).leader_revision == cluster_.leader_revision;
}

std::vector<std::string> FailoverKeys::without_promise() const {
  std::vector<std::string> result = cluster_.standbys;
  std::erase_if(result, [this](const auto& standby) { return has_promised(standby); });
  return result;
}

// By Patroni's /sync key, a commit needs all standbys but `quorum`. So once more than `quorum` have
// promised, the others can confirm none, and each acknowledged commit is on one that has promised.
bool FailoverKeys::enough_have_promised() const {
  const std::int64_t missing = std::ssize(without_promise());
  if (missing == 0)
    return true;
  const std::int64_t promised = std::ssize(cluster_.standbys) - missing;
  // The majority is not needed for safety. It keeps one standby with a bad link from replacing the
  // primary.
  return promised > cluster_.quorum && promised > missing;
}

bool FailoverKeys::all_use_names() const {
  return std::ranges::all_of(
      cluster_.members, [this](const auto& member) { return promises_.count(member.first) > 0; });
}

std::vector<std::string> FailoverKeys::names() const {
  std::vector<std::string> result;
  for (const auto& [name, written] : promises_)
    result.push_back(name);
  return result;
}

bool FailoverKeys::patroni_knows(const std::string& name) const {
  return cluster_.members.contains(name) || name == cluster_.sync_primary ||
         std::ranges::binary_search(cluster_.standbys, name);
}

// It changes nothing if the node's daemon or Patroni has come back meanwhile.
etcd::Txn FailoverKeys::delete_promise(const std::string& app, const std::string& name) const {
  const std::string key = record::promise_key(app, name);
  return {{etcd::unchanged(key, written_by(name).revision),
           etcd::unchanged(record::patroni_prefix(app) + "members/" + name, 0)},
          {etcd::Delete{key}}};
}

etcd::Txn FailoverKeys::put_promise(const AgentConfig& config, const record::Promise& promise,
                                    bool same_leader) const {
  const std::string key = record::promise_key(config.app, config.name);
  std::vector<etcd::Compare> compares{etcd::unchanged(key, written_by(config.name).revision)};
  if (same_leader)
    compares.push_back(
        etcd::unchanged(record::patroni_leader_key(config.app), cluster_.leader_revision));
  return {std::move(compares), {etcd::Put{key, record::to_json(promise), {}}}};
}

// Everything that the standbys agreed on must still be true when the transaction arrives.
std::vector<etcd::Compare> FailoverKeys::unchanged(const std::string& app) const {
  CHECK(!cluster_.standbys.empty() && enough_have_promised());
  const std::string patroni = record::patroni_prefix(app);
  std::vector<etcd::Compare> result{etcd::unchanged(patroni + "leader", cluster_.leader_revision)};
  result.push_back(etcd::unchanged(patroni + "sync", cluster_.sync_revision));
  result.push_back(etcd::unchanged(patroni + "config", cluster_.config_revision));
  for (const std::string& standby : cluster_.standbys) {
    if (has_promised(standby))
      result.push_back(
          etcd::unchanged(record::promise_key(app, standby), written_by(standby).revision));
  }
  return result;
}

etcd::Txn FailoverKeys::delete_leader(const Now& now, const std::string& app,
                                      const std::string& sickness,
                                      std::int64_t sick_in_a_row) const {
  const std::string patroni = record::patroni_prefix(app);
  // Also writes /sync again. The old primary only knows its old revision, so it cannot reduce the
  // list of standbys and continue alone.
  // The order matters, because Patroni applies the changes one by one.
  std::vector<etcd::Write> writes{etcd::Delete{patroni + "leader"}};
  std::vector<std::string> absent = without_promise();
  absent.push_back(cluster_.primary);
  const std::string sync = record::with_absent(cluster_.sync, absent);
  writes.emplace_back(etcd::Put{patroni + "sync", sync, {}});
  // The key of a young primary may still say "replica", which would end the fences.
  writes.emplace_back(etcd::Delete{patroni + "members/" + cluster_.primary});
  record::ReplacedPrimary replaced{cluster_.primary,         cluster_.standbys, unix_ms(now.wall),
                                   cluster_.leader_revision, sickness,          sick_in_a_row};
  std::erase_if(replaced.promised_by,
                [this](const auto& standby) { return !has_promised(standby); });
  writes.emplace_back(etcd::Put{record::replaced_key(app), record::to_json(replaced), {}});
  return {unchanged(app), std::move(writes)};
}

etcd::Txn FailoverKeys::put_replaced(const std::string& app,
                                     const record::ReplacedPrimary& replaced) const {
  return {{etcd::unchanged(record::patroni_leader_key(app), cluster_.leader_revision)},
          {etcd::Put{record::replaced_key(app), record::to_json(replaced), {}}}};
}

}  // namespace fluxpg::supervisor
