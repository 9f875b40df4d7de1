#include "supervisor/core/etcd/recovery/restore.hpp"

#include <set>

#include "supervisor/core/etcd/recovery/survivor_survey.hpp"
#include "supervisor/core/interface/life_cycle.hpp"
#include "supervisor/core/observation/best_copy.hpp"
#include "supervisor/core/record/patroni_cluster.hpp"

namespace fluxpg::supervisor {

namespace {

// Longer than a snapshot, a stop and a restore take. A second order would stop the new etcd.
constexpr Duration kOrderAgain = minutes(5);
constexpr Duration kCommitEvery = seconds(3);
constexpr std::size_t kMostWrites = 120;  // etcd takes 128 in a transaction (max-txn-ops)

// The old /sync names nodes that are lost, and Patroni would wait for their votes. Without the key,
// the first survivor whose Patroni starts would win, although another one may have more commits. So
// the new key asks for the vote of every live copy.
etcd::Write election_among_survivors(const Observation& observed, const std::string& old_sync) {
  const auto is_copy = [&database = observed.view.database()](const std::string& system_id) {
    return !system_id.empty() && (database.empty() || system_id == database);
  };
  std::set<std::string> names;
  if (is_copy(observed.postgres.system_id))
    names.insert(observed.config.name);
  for (const auto& [id, member] : observed.gossip.members()) {
    const bool has_left = member.info.leaving && !member.info.member;
    if (observed.alive(id) && !has_left && is_copy(member.info.system_id))
      names.insert(member.info.name);
  }
  const std::string key = record::patroni_sync_key(observed.config.app);
  if (names.empty())
    return etcd::Delete{key};
  return etcd::Put{
      key,
      record::with_timeline_of(old_sync, record::unanimous_sync({names.begin(), names.end()})),
      {}};
}

// nullopt: the best copy is not known yet.
std::optional<std::vector<etcd::Write>> writes_for_patroni(const Now& now,
                                                           const Observation& observed,
                                                           const std::string& old_sync) {
  const RestoreOrder& order = *observed.state.restore_order();
  const std::string& app = observed.config.app;
  std::vector<etcd::Write> writes;
  if (!order.given_up.automatic) {
    writes.push_back(election_among_survivors(observed, old_sync));
  } else if (order.lacks_proof) {
    const auto copy = best_copy(now, observed);
    if (!copy)
      return std::nullopt;
    writes = writes_for(*copy, app, old_sync);
  }
  // With a proof, Patroni's usual election decides. It need not wait for the old key to expire.
  writes.emplace_back(etcd::Delete{record::patroni_prefix(app) + "leader"});
  return writes;
}

// The restored keys still describe the old members. One transaction corrects them all, so no node
// reads a mixture.
etcd::Txn corrections(const Observation& observed, const etcd::Header& own,
                      const std::vector<etcd::Write>& for_patroni) {
  const EtcdView& view = observed.view;
  const RestoreOrder& order = *observed.state.restore_order();
  const record::RecoveryNotice& given_up = order.given_up;
  const std::string& app = observed.config.app;
  const std::string peer_url = observed.peer_url(observed.gossip.self());
  const record::Founded founded{order.token,
                                own.cluster,
                                0,
                                {{observed.self(), observed.config.name, peer_url}},
                                given_up.at_ms};
  const record::Binding binding{own.member, observed.self(), observed.config.name,
                                observed.config.address};
  record::RecoveryNotice signed_word = given_up;
  signed_word.successor = own.cluster;
  signed_word.signature = observed.signing.sign(record::signed_bytes(signed_word));
  etcd::Txn txn{
      {{etcd::Compare::What::kCreateRevision, record::node_key(app, own.member), 0}},
      {etcd::Put{record::founded_key(app), record::to_json(founded), {}},
       etcd::Put{record::node_key(app, own.member), record::to_json(binding), {}},
       etcd::Put{record::superseded_key(app, given_up.cluster), record::to_json(signed_word), {}},
       etcd::Delete{record::remover_key(app)}}};
  txn.writes.insert(txn.writes.end(), for_patroni.begin(), for_patroni.end());
  if (view.record() && view.record()->open()) {
    record::Record closed = *view.record();
    closed.outcome = record::Outcome::kVoid;
    closed.detail = std::string("the cluster that decided it was ") +
                    (given_up.automatic ? "lost" : "given up by an operator");
    closed.closed_by = observed.self();
    closed.closed_at_ms = given_up.at_ms;
    closed.epoch = view.record_revision();
    txn.writes.push_back(etcd::Put{record::record_key(app), record::to_json(closed), {}});
    txn.writes.push_back(
        etcd::Put{record::history_key(app, closed.epoch), record::to_json(closed), {}});
  } else if (!view.record() && view.record_revision()) {
    // Unreadable: it would hold up everything.
    txn.writes.push_back(etcd::Delete{record::record_key(app)});
  }
  // Old bindings come last, because they matter least: their members have no vote any more. This
  // node's own binding exists already if an answer was lost. It must not appear twice, because etcd
  // refuses a transaction that writes a key twice.
  for (const auto& [member, old] : view.bindings()) {
    if (member != own.member && txn.writes.size() < kMostWrites)
      txn.writes.push_back(etcd::Delete{record::node_key(app, member)});
  }
  return txn;
}

}  // namespace

std::string Restore::begin(const Now& now, const Observation& observed, const MajorityLoss& loss,
                           const RecoverOrder& order, Effects& out) {
  const NodeState& state = observed.state;
  if (state.restore_order() != nullptr)
    return "";
  std::string refusal = recover_refusal(loss, observed.config.app, order);
  if (!refusal.empty())
    return refusal;
  RestoreOrder restore;
  restore.given_up.although = order.although;
  save_order(now, observed, std::move(restore), out);
  out.warn("an operator recovers this node: a copy of etcd cluster " + to_text(state.cluster()) +
           " becomes a cluster of its own");
  return "";
}

void Restore::begin_unasked(const Now& now, const Observation& observed, bool lacks_proof,
                            Effects& out) {
  RestoreOrder restore;
  restore.given_up.automatic = true;
  restore.lacks_proof = lacks_proof;
  save_order(now, observed, std::move(restore), out);
  out.warn(
      std::string("most voters are gone, and ") +
      (lacks_proof ? "no node can prove that it has every commit" : "this node has every commit") +
      ": this node's copy of etcd cluster " + to_text(observed.state.cluster()) +
      " becomes a cluster of its own");
}

void Restore::save_order(const Now& now, const Observation& observed, RestoreOrder restore,
                         Effects& out) {
  const NodeState& state = observed.state;
  restore.token = to_text(out.random().nonce());
  restore.given_up.cluster = state.cluster();
  restore.given_up.member = state.member();
  restore.given_up.node = observed.self();
  if (state.started_plan() != nullptr)
    restore.given_up.founding_token = state.started_plan()->token;
  if (observed.view.founded())
    restore.given_up.founding_token = observed.view.founded()->token;
  restore.given_up.at_ms = unix_ms(now.wall);
  for (const KnownVoter& voter : known_voters(observed))
    restore.given_up.voters.push_back({voter.member, voter.node, voter.name});
  problem_.clear();
  asked_ = kNever;
  out.become(begin_restore(state, std::move(restore)));
}

void Restore::tick(const Now& now, const Observation& observed, Effects& out) {
  if (observed.state.is<life::Restored>())
    return commit(now, observed, out);
  const auto* restoring = observed.state.as<life::Restoring>();
  if (restoring == nullptr)
    return;
  if (asked_ != kNever && now.boot < asked_ + kOrderAgain)
    return;
  asked_ = now.boot;
  RunEtcd run = observed.own_etcd();
  run.new_cluster = true;
  run.token = restoring->order.token;
  // Otherwise it could be promoted by the old keys, in the moment before they are corrected.
  if (observed.config.runs_patroni && observed.host.patroni.is_up())
    out.push(StopPatroni{"etcd is being recovered"});
  out.push(RestoreEtcd{std::move(run), restoring->order.given_up.automatic
                                           ? "recovered-automatically"
                                           : "recovered-by-an-operator"});
}

bool Restore::take(const EtcdRestored& restored, const NodeState& state, Effects& out) {
  const auto* restoring = state.as<life::Restoring>();
  if (restoring == nullptr || restored.token != restoring->order.token)
    return false;
  if (!restored.error.empty()) {
    problem_ = "the recovery failed, and etcd's data is as it was: " + restored.error;
    out.say(Say::Level::kError, problem_);
    out.become(cancel_restore(state));
    return false;
  }
  out.become(use_restored_data(state));
  out.warn("the copy is restored under a new token; the old data is set aside");
  return true;
}

// Reads /sync first. committed() sends the transaction.
void Restore::commit(const Now& now, const Observation& observed, Effects& out) {
  const EtcdView& view = observed.view;
  const record::RecoveryNotice& given_up = observed.state.restore_order()->given_up;
  if (now.boot < commit_at_ || !view.own_has_leader(now) || !view.list_is_current(now) ||
      !view.keys_are_current(now))
    return;
  const etcd::Header& own = view.own()->header;
  if (own.cluster == given_up.cluster || view.list().header.cluster != own.cluster ||
      view.own()->leader != own.member)
    return;
  commit_at_ = now.boot + kCommitEvery;
  out.ask_own(RestoreCommit{}, etcd::Range{record::patroni_sync_key(observed.config.app)},
              kCommitEvery);
}

// The transaction counts as done also if etcd refused it. Only this node writes that key, so an
// earlier attempt whose answer was lost has succeeded.
bool Restore::committed(const EtcdReply& reply, Effects& out) {
  const Observation& observed = reply.observed;
  const etcd::Result& result = reply.result;
  if (!observed.state.is<life::Restored>() || !result)
    return false;
  if (const auto* sync = std::get_if<etcd::RangeResult>(&*result);
      sync != nullptr && observed.view.own()) {
    const std::string old_sync = sync->kvs.empty() ? "" : sync->kvs.front().value;
    if (const auto writes = writes_for_patroni(reply.now, observed, old_sync))
      out.ask_own(RestoreCommit{}, corrections(observed, observed.view.own()->header, *writes),
                  kCommitEvery);
  }
  const auto* done = std::get_if<etcd::TxnResult>(&*result);
  if (done == nullptr)
    return false;
  // Before the state is saved: a crash in between repeats it.
  if (observed.config.runs_patroni)
    out.push(StopPatroni{kAnotherCluster});
  out.become(commit_restore(observed.state, done->header.cluster, done->header.member));
  out.warn("recovered: this node is the only voter of a new cluster, the others can join it");
  return true;
}

std::vector<Activity> Restore::doing(const NodeState& state) {
  const RestoreOrder* order = state.restore_order();
  if (order == nullptr)
    return {};
  return {{"recovering from this node's copy of etcd cluster " + to_text(order->given_up.cluster),
           state.is<life::Restored>() ? "the restored etcd to take this cluster's keys"
                                      : "the snapshot to be taken and restored"}};
}

}  // namespace fluxpg::supervisor
