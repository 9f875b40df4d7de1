// Shows what an operator must know before `recover`: the remaining copies, the lost voters, and
// what the command would do.
#include <format>

#include "base/text.hpp"
#include "supervisor/daemon/output/report/decision.hpp"
#include "supervisor/daemon/output/report/text.hpp"

namespace fluxpg::report {
namespace {

using discovery::Presence;
using supervisor::LostVoter;
using supervisor::MajorityLoss;
using supervisor::Survivor;

std::string postgres(const Survivor& s) {
  return s.postgres
             ? "timeline " + std::to_string(s.postgres->timeline) + ", " + lsn_text(s.postgres->lsn)
             : "no answer";
}

std::string role_in_lost_cluster(supervisor::EtcdCopy copy) {
  using supervisor::EtcdCopy;
  return copy == EtcdCopy::kOfVoter     ? ", voter of the lost cluster"
         : copy == EtcdCopy::kOfLearner ? ", learner of the lost cluster"
                                        : "";
}

std::string survivors(const MajorityLoss& loss, const TextOptions& options) {
  Table table({"NAME", "CLUSTER", "ETCD APPLIED", "TERM", "POSTGRES", "DATA"});
  const Survivor* best = supervisor::most_advanced(loss);
  for (const Survivor& s : loss.survivors) {
    std::string data =
        data_text(s.data) + role_in_lost_cluster(s.copy) + (s.self ? ", this node" : "");
    if (&s == best)
      data += ", the most advanced";
    table.add({s.name, s.cluster ? to_text(s.cluster) : "-",
               s.raft_index ? std::to_string(*s.raft_index) : "no answer",
               s.raft_index ? std::to_string(s.raft_term) : "-", postgres(s), data});
  }
  return table.text(options);
}

}  // namespace

std::string recover_text(const NodeStatus& s, const std::string& obstacle,
                         const TextOptions& options) {
  if (!s.loss)
    return obstacle + "\n";
  std::string text = std::format(
      "{}: etcd cluster {} has lost its majority, {} of {} voters answer, {} are needed\n",
      printable(s.app), to_text(s.loss->cluster), s.loss->live, s.loss->voters, s.loss->needed);
  text += "\nLost\n";
  for (const LostVoter& v : s.loss->lost) {
    const std::string listed =
        v.listed == Presence::kUnknown ? "listing unknown" : to_text(v.listed);
    text += item(supervisor::named(v) + ": " + v.since + "; " + listed +
                     (v.may_live.empty() ? "" : "; " + v.may_live),
                 options);
  }
  if (!s.loss->unsure.empty())
    text += item(s.loss->unsure, options);
  text += "\nWhat is left\n" + survivors(*s.loss, options) + "\nWithout `recover`\n" +
          item(s.loss->cure, options);
  text += "\nWhat `recover` would do\n";
  for (const char* step :
       {"take a snapshot of this node's etcd, and set its data directory aside (renamed, never "
        "deleted)",
        "restore the snapshot under a new random token, with this node as the only voter: a new "
        "cluster id",
        "PostgreSQL goes on from the copies that are left; what only the lost nodes had is gone",
        "nodes with data of the old cluster set it aside and join, if they are fewer than its "
        "majority"}) {
    text += item(step, options);
  }
  return text + "\n" +
         (obstacle.empty() ? "To do it: fluxpgctl recover --app " + printable(s.app)
                           : wrapped(printable(obstacle), options.width, 0)) +
         "\n";
}

}  // namespace fluxpg::report
