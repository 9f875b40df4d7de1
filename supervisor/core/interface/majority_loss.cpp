#include "supervisor/core/interface/majority_loss.hpp"

#include <algorithm>
#include <tuple>

#include "base/names.hpp"
#include "base/search.hpp"

namespace fluxpg::supervisor {

namespace {

auto progress(const Survivor& s) {
  return std::tuple(s.copy, s.postgres ? s.postgres->timeline : 0, s.postgres ? s.postgres->lsn : 0,
                    s.raft_index.value_or(0));
}

// A node that could be chosen, and does not say where its WAL ends. It may have the newest commits.
// nullptr: none, or there is no choice.
const Survivor* of_unknown_progress(const MajorityLoss& loss, EtcdCopy copy) {
  if (std::ranges::count(loss.survivors, copy, &Survivor::copy) < 2)
    return nullptr;
  return find_where(loss.survivors, [copy](const Survivor& s) {
    return s.copy == copy && s.has_database &&
           (!s.postgres || s.postgres->timeline == 0 || s.postgres->lsn == 0);
  });
}

}  // namespace

const char* to_text(PostgresRole role) {
  return name_of(role, {"unknown", "primary", "replica"});
}

PostgresRole postgres_role_from_text(std::string_view text) {
  return text == "primary"   ? PostgresRole::kPrimary
         : text == "replica" ? PostgresRole::kReplica
                             : PostgresRole::kUnknown;
}

std::string named(const LostVoter& voter) {
  return voter.address.empty() ? voter.name : voter.name + " (" + voter.address + ")";
}

const std::string& argument_for(const LostVoter& voter) {
  return voter.address.empty() ? voter.name : voter.address;
}

std::string enumerated(const std::vector<std::string>& names, const char* last) {
  std::string text;
  for (std::size_t i = 0; i < names.size(); ++i)
    text += (i == 0 ? "" : i + 1 == names.size() ? last : ", ") + names[i];
  return text;
}

// If several are equal, this node wins, because it is the first.
const Survivor* most_advanced(const MajorityLoss& loss) {
  const Survivor* best = nullptr;
  for (const Survivor& survivor : loss.survivors) {
    if (survivor.copy != EtcdCopy::kNone &&
        (best == nullptr || progress(survivor) > progress(*best)))
      best = &survivor;
  }
  return best;
}

// What looks like a lost majority may be a partition, with the majority on the other side. So the
// voters that may still live there are counted. If they could be a majority, the operator must name
// enough of them and confirm that they are gone.
std::string recover_obstacle(const std::optional<MajorityLoss>& loss,
                             const std::vector<std::string>& although) {
  if (!loss)
    return "Refused: the majority is not lost, there is nothing to recover from.";
  if (loss->left) {
    return "Refused: this node has left the cluster, and its copy is no longer kept: run it on a "
           "voter that has not, or take the leave "
           "back "
           "first (`fluxpgctl leave --cancel`).";
  }
  if (loss->has_leader)
    return "Refused: etcd has a leader, so the majority lives.";
  if (loss->live >= loss->needed) {
    return "Refused: " + std::to_string(loss->live) + " of " + std::to_string(loss->voters) +
           " voters answer, which is a majority: repair what keeps their etcd apart, or wait until "
           "they have elected a leader.";
  }
  std::vector<std::string> may_live;
  std::size_t certain = 0;
  std::string flags;
  for (const LostVoter& voter : loss->lost) {
    if (voter.may_live.empty() || contains(although, argument_for(voter)))
      continue;
    may_live.push_back(named(voter));
    if (!voter.uncertain)
      ++certain;
    flags += " --although-they-may-live " + argument_for(voter);
  }
  const bool suffice = may_live.size() >= loss->majority_with || certain >= loss->majority_without;
  if (suffice) {
    return "Refused: " + enumerated(may_live) +
           " are not known to be dead, and would be a majority of " + std::to_string(loss->voters) +
           " that goes on without this node. Bring them back; or, if you know that they are gone "
           "for good, answer for them:" +
           flags;
  }
  const Survivor* best = most_advanced(*loss);
  if (best == nullptr)
    return "Refused: no node with a complete copy of etcd's data answers, there is nothing to "
           "recover from.";
  if (loss->survivors.empty() || loss->survivors.front().copy == EtcdCopy::kNone) {
    return "Refused: this node has no complete copy of the lost cluster's etcd data; run it on " +
           best->name + " (" + best->address + ").";
  }
  if (best->copy != loss->survivors.front().copy) {
    return "Refused: this node was only a learner, so its copy may be incomplete; run it on the "
           "voter " +
           best->name + " (" + best->address + ").";
  }
  if (const Survivor* unknown = of_unknown_progress(*loss, best->copy); unknown != nullptr) {
    return "Refused: PostgreSQL on " + unknown->name + " (" + unknown->address +
           ") does not say where its WAL ends, and may have the newest commits. Wait, or run "
           "`supervisorctl stop patroni` there, "
           "so that its disk is read. To give that copy up, stop that node.";
  }
  if (!best->self) {
    return "Refused: " + best->name + " (" + best->address +
           ") has newer data than this node; run it there.";
  }
  return "";
}

std::string recover_refusal(const std::optional<MajorityLoss>& loss, const std::string& app,
                            const RecoverOrder& order) {
  if (order.app != app) {
    return "Refused: the name of the app is not \"" + order.app +
           "\": run `--app` and the name as `fluxpgctl status` shows it.";
  }
  return recover_obstacle(loss, order.although);
}

}  // namespace fluxpg::supervisor
