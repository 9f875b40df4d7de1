// Finds the problems that the agent itself can see.

#include "supervisor/core/agent/parts.hpp"
#include "supervisor/core/etcd/member/etcd_maintenance.hpp"
#include "supervisor/core/interface/quorum.hpp"
#include "supervisor/core/observation/last_known_voters.hpp"
#include "supervisor/core/postgres/database/commits.hpp"
#include "supervisor/core/postgres/database/own_name.hpp"
#include "supervisor/core/report/bootstrap.hpp"
#include "supervisor/core/report/failover.hpp"
#include "supervisor/core/report/membership.hpp"
#include "supervisor/core/report/survival.hpp"

namespace fluxpg::supervisor {

namespace {

// True if no remover holds the key in etcd: another client wrote it.
bool remover_key_is_foreign(const Now& now, const Observation& facts, const RemoverLease& lease) {
  const auto& key = facts.view.remover();
  // Without a majority, the key that was read last cannot even expire.
  if (!key || lease.held() || !facts.view.list_is_current(now) ||
      Recovery::majority_is_lost(now, facts))
    return false;
  if (facts.view.remover_revision() == lease.former_revision())
    return false;
  const bool names_this_node = key->node == facts.self() && now.boot - facts.started > seconds(15);
  return names_this_node || (key->member && facts.view.find(key->member) == nullptr);
}

// Reports a ballot that did not agree, until its member is gone or back.
void tell_ballot(const Now& now, const Observation& facts, const BallotCollector& ballots,
                 NodeStatus& out) {
  const bool agreed = ballots.state() != BallotCollector::State::kNotEnough &&
                      ballots.state() != BallotCollector::State::kVetoed;
  if (agreed || now.boot - ballots.closed_at() >= minutes(1))
    return;
  const record::Change& asked = ballots.change();
  const bool of_live = asked.rule == record::Rule::kAbandoned || asked.is_voluntary();
  if (facts.view.find(asked.member) == nullptr || (facts.alive(asked.node) && !of_live))
    return;
  out.add({"ballot-failed", asked.name,
           "the ballot about " + asked.name +
               " did not agree: " + report::words(ballots.tally(), facts.names())});
}

// Lists differ while an operator edits NODES and waits for a healthy cluster between the restarts.
// So that is only a warning.
void tell_unlisted(const Now& now, const Observation& facts, const MemberRow& member,
                   NodeStatus& out) {
  if (member.listed == discovery::Presence::kListed || !facts.alive(member.node))
    return;
  if (!facts.config.listing.from_nodes) {
    if (member.listed == discovery::Presence::kUnlisted)
      out.add({"unlisted", member.name, member.name + " is " + member.note});
  } else if (facts.listing.unresolved().empty() && !facts.listing.listed(now).empty() &&
             !alive_and_leaving(member.node, facts)) {
    out.warn("unlisted", member.name,
             "NODES on " + out.self_name + " lacks " + facts.address_of(member.node) +
                 ", which runs and stays in the cluster: add it, or run `fluxpgctl leave` there");
  }
}

void tell_voter(const Now& now, const Observation& facts, const MemberRow& member,
                NodeStatus& out) {
  const std::string voter = "voter " + member.name;
  const bool gone = !member.gossip || gossip::is_gone(*member.gossip);
  if (gone && member.node && facts.reachable_only_through_etcd(now, member.node)) {
    out.add({"voter-not-heard", member.name,
             "gossip does not reach " + voter + " (" + member.endpoint +
                 "), but its etcd answers: does its daemon run, and is its gossip port open? If it "
                 "runs, its votes travel through etcd"});
  } else if (gone) {
    const std::string since =
        " for " + std::to_string(static_cast<long long>(member.gossip_for_seconds)) + " s";
    out.add({"voter-dead", member.name,
             voter + " is " +
                 (member.gossip ? to_text(*member.gossip) + since
                                : "silent: no daemon speaks for it")});
  }
  if (member.node != facts.self() && facts.etcd_fails(now, member.node)) {
    out.add({"etcd-silent", member.name,
             voter + " (" + member.endpoint +
                 ") does not count as live: " + silent_etcd(now, facts, member.node) +
                 ", although its daemon answers; look at etcd's log there"});
  }
}

void tell_decisions(const Now& now, const Observation& facts, const Reconciler& members,
                    NodeStatus& out) {
  out.add({"etcd-key-invalid", "", facts.view.problem()});
  if (const auto& flaw = members.change().flaw())
    out.add({"etcd-key-invalid", "",
             "the open decision in etcd is not carried out: " + report::words(*flaw),
             Severity::kError, "record"});
  if (remover_key_is_foreign(now, facts, members.lease())) {
    out.add({"etcd-key-invalid", "",
             "the remover key in etcd belongs to no running node, so no member is added, promoted "
             "or evicted. If it stays, "
             "delete it: etcdctl del " +
                 record::remover_key(facts.config.app),
             Severity::kError, "remover"});
  }
  tell_ballot(now, facts, members.collector(), out);
}

void tell_database(const Now& now, const Observation& facts, const Database& database,
                   NodeStatus& out) {
  const record::PatroniCluster& cluster = database.cluster();
  out.add({out.commits == Commits::kOneDisk ? Code("one-disk") : Code("commits-wait"), "",
           commits_problem(now, facts, out.commits, cluster, database.standby_wait())});
  out.add({"setup-stopped", "", database.setup().problem(facts)});
  out.add({"setting-up", "", database.setup().unfinished(facts)});
  if (facts.settings)
    out.add({"settings-refused", "", facts.settings->error});
  if (!facts.postgres.system_id.empty() && !facts.view.database().empty() &&
      facts.postgres.system_id != facts.view.database()) {
    out.add({"other-database", out.self_name,
             "the PostgreSQL data here has the system identifier " + facts.postgres.system_id +
                 ", the cluster's is " + facts.view.database() +
                 ": Patroni is not started, and nothing is changed"});
  }
  const std::string& expected = facts.config.first_database.expected_id;
  if (!expected.empty() && !out.system_id.empty() && out.system_id != expected) {
    out.warn("unexpected-database", "",
             "the database has the system identifier " + out.system_id +
                 ", but EXPECTED_POSTGRES_SYSTEM_ID is " + expected);
  }
  if (facts.standing(facts.self()) == Standing::kTwin)
    out.add({"name-in-use", out.self_name,
             "Patroni does not start here, because another node runs behind this address"});
  using Runs = Process::State;
  const bool patroni_asked_for = facts.config.runs_patroni && database.patroni().is_configured() &&
                                 !facts.state.left() && !facts.stopping;
  if (const std::string other = name_is_used_at(facts, cluster);
      !other.empty() && facts.host.patroni.is_down())
    out.add({"name-in-use", out.self_name,
             "Patroni does not start here while etcd has a Patroni of this name at " + other});
  else if (patroni_asked_for && facts.host.patroni.state != Runs::kRunning &&
           facts.host.patroni.state != Runs::kUnknown)
    out.add({"patroni-down", out.self_name,
             "Patroni does not run on this node; it is started again and again"});
  const auto obstacle = database.failover().why_sick_primary_stays(now, facts);
  out.add({"sick-primary-stays", cluster.primary,
           report::sick_primary_stays(cluster.primary, obstacle)});
  out.add({"no-primary", "", missing_primary(cluster, facts)});
  database.election().describe(now, facts, out);
  for (const auto& [key, loss] : facts.view.losses()) {
    // Only errors become events and alerts.
    const bool is_new = now.wall - wall_from_unix_ms(loss.at_ms) < std::chrono::hours(1);
    out.add({"commits-may-be-lost", "", report::words(loss, key),
             is_new ? Severity::kError : Severity::kWarning, key});
  }
  if (facts.host.is_half_rewound && cluster.primary.empty()) {
    out.add({"half-rewound", out.self_name,
             "a rewind on " + out.self_name + " was interrupted, so its data counts as no copy"});
  }
  for (const std::string& name : nodes_that_confirm_nothing(cluster, facts))
    out.add(not_confirming(name, ""));
}

}  // namespace

bool alive_and_leaving(const NodeId& node, const Observation& facts) {
  const gossip::NodeInfo* info = node ? facts.info(node) : nullptr;
  return info != nullptr && info->leaving && facts.alive(node);
}

std::string silent_etcd(const Now& now, const Observation& facts, const NodeId& node) {
  const bool self = node == facts.self();
  if (!node || (self ? facts.view.own_answers(now) : !facts.etcd_fails(now, node)))
    return "";
  const TimePoint since = self ? std::max(facts.view.own_at(), facts.started)
                               : facts.liveness.last(node, facts.started);
  return "its etcd has not answered for " + whole_seconds(now.boot - since);
}

void Agent::Impl::tell_own_membership(const Now& now, const Observation& facts,
                                      NodeStatus& out) const {
  const std::string& self = out.self_name;
  if (!facts.config.damage.empty())
    out.add({"data-damaged", self,
             "fluxpgd on " + self + " has damaged data: " + facts.config.damage, Severity::kError,
             "fluxpgd"});
  observer_.tell_problems(now, out);
  if (!facts.host.unreadable.empty())
    out.add(
        {"data-unreadable", self,
         facts.host.unreadable + " No program is started on this data, and it is not deleted."});
  recovery_.tell_problems(now, out);
  out.add({"etcd-not-started", self, etcd_.problem()});
  out.add({"etcd-full", "", EtcdMaintenance::problem(facts)});
  if (!facts.unwell.empty())
    out.add({"abstains", self, "this node abstains from votes: " + facts.unwell});
  // If this node were killed now, it would not know after its restart that it is a member.
  if (!facts.state.cluster() && facts.view.own_answers(now) && facts.view.own_is_voter())
    out.add({"joining", self,
             "this node has not noted yet that it is a member of its cluster, which takes a moment "
             "after etcd's start"});
  if (facts.state.left()) {
    out.add({"left", self,
             "this node has left the cluster; `fluxpgctl leave --cancel` lets it join again"});
  } else if (facts.state.cluster() && !facts.view.own_answers(now) &&
             (facts.host.etcd_data || facts.view.find(facts.state.member()) != nullptr)) {
    out.add({"etcd-silent", self,
             "this node's own etcd does not answer" +
                 (facts.view.own_error().empty() ? "" : ": " + facts.view.own_error())});
  }
  const TimePoint good =
      facts.listing.has_good_answer() ? facts.listing.last_good() : facts.started;
  if (now.boot - good > minutes(3))
    out.add({"no-list", "",
             "no good answer of " + facts.config.listing.source() + " for " +
                 whole_seconds(now.boot - good) + ": " + facts.listing.last_fault()});
}

void Agent::Impl::tell_problems(const Now& now, const Observation& facts, NodeStatus& out) const {
  tell_own_membership(now, facts, out);
  tell_decisions(now, facts, members_, out);
  tell_database(now, facts, database_, out);
  if (const auto& wait = first_database_.wait()) {
    out.add({"no-database", "", report::why_no_database(*wait)});
    out.awaits_new_database = operator_may_end(*wait);
  }
  for (const MemberRow& member : out.members) {
    if (member.role == EtcdRole::kVoter)
      tell_voter(now, facts, member, out);
    tell_unlisted(now, facts, member, out);
  }
  const std::size_t wanted = wanted_voters(facts.config.rules.target_voters, facts.instances);
  if (Recovery::majority_is_lost(now, facts)) {
    recovery_.describe_loss(now, facts, out);
    const Duration waited = now.boot - std::min(now.boot, facts.leaderless_since);
    for (const LostVoter& voter : out.loss->lost)
      out.doing.push_back(wait_about(voter.name, "regaining the majority",
                                     voter.name + " to come back, or a recovery", waited));
  } else if (out.voters == 0) {
    const ClusterId cluster = facts.state.cluster();
    out.add({"no-cluster", "",
             cluster
                 ? "no node has answered yet which members belong to cluster " + to_text(cluster)
                 : "there is no cluster yet"});
  } else if (out.voters < wanted && facts.instances != 0) {
    out.add({"too-few-voters", "",
             "only " + std::to_string(out.voters) + " of " + std::to_string(wanted) +
                 " wanted voters"});
  }
  for (const MemberRow& member : out.members) {
    if (out.problems.empty() && member.role == EtcdRole::kVoter &&
        !(member.node && etcd_works(now, facts, member.node)))
      out.add({"etcd-silent", member.name,
               "the etcd of voter " + member.name + " is not known to work"});
  }
}

}  // namespace fluxpg::supervisor
