#include "supervisor/core/etcd/recovery/rejoin.hpp"

#include <algorithm>
#include <utility>

#include "supervisor/core/etcd/recovery/foreign_cluster.hpp"
#include "supervisor/core/etcd/recovery/survivor_survey.hpp"
#include "supervisor/core/interface/life_cycle.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kFewFor = seconds(10);  // a voter of the old cluster may just be restarting
// etcd must have a leader for so long before this node saves that the majority lives.
constexpr Duration kLivesFor = seconds(10);
constexpr Duration kOutlivedFor = seconds(30);  // longer than an election, or a restart

// The names of the live voters that hold data of the old cluster, if they may be its majority.
// Otherwise empty. Learners do not count.
std::vector<std::string> majority_there(const Observation& observed) {
  std::vector<std::string> names;
  const Shares there = shares(known_voters(observed), [&](const KnownVoter& voter) {
    const bool own = voter.node == observed.self() || voter.member == observed.state.member();
    const bool lives = own || (observed.alive(voter.node) &&
                               observed.info(voter.node)->cluster == observed.state.cluster());
    if (lives)
      names.push_back(own ? observed.config.name : observed.info(voter.node)->name);
    return lives;
  });
  return there.possibly() ? names : std::vector<std::string>{};
}

// The cluster in which a live node is the primary of this node's database. Zero: there is none.
ClusterId cluster_with_our_database(const Observation& observed) {
  const std::string& own = observed.postgres.system_id;
  for (const gossip::NodeInfo* other : observed.members_of_other_clusters()) {
    const bool is_upgraded = other->predecessor && other->predecessor->system_id == own;
    const bool is_ours = own.empty() || other->system_id == own || is_upgraded;
    if (is_ours && other->postgres_role == to_text(PostgresRole::kPrimary) &&
        other->cluster != observed.state.recovered_from)
      return other->cluster;
  }
  return {};
}

// Then this cluster has acknowledged nothing since that standby went on.
bool confirms_each_commit(const record::PatroniCluster& patroni, const std::string& standby) {
  return patroni.quorum_commit && patroni.standbys == std::vector{standby};
}

std::vector<std::string> names(const std::vector<const gossip::NodeInfo*>& nodes) {
  std::vector<std::string> result;
  for (const gossip::NodeInfo* node : nodes)
    result.push_back(node->name);
  return result;
}

}  // namespace

// True if a notice told this founder which cluster its data belongs to.
bool Rejoin::learn(const Observation& observed, Effects& out) const {
  if (!inquiry_.word())
    return false;
  const record::RecoveryNotice& word = inquiry_.word()->superseded;
  std::vector<KnownVoter> voters;
  for (const auto& voter : word.voters)
    voters.push_back({voter.member, voter.node, voter.name, observed.address_of(voter.node), 0});
  out.become(
      remember_members(join_cluster(observed.state, word.cluster, own_seat(observed, word)->member),
                       std::move(voters), {}));
  out.warn("the bootstrap plan of this node made cluster " + to_text(word.cluster) +
           ", of which it was a voter: it ended too soon to note it");
  return true;
}

bool Rejoin::tick(const Now& now, const Observation& observed,
                  const record::PatroniCluster& patroni, Effects& out) {
  keeps_down_ = needs_operator_ = false;
  problem_.clear();
  doing_.clear();
  if (observed.state.restore_order() != nullptr)
    return false;
  const bool unsure = bootstrap_outcome_unknown(observed.state);
  if (!unsure && !observed.state.cluster())
    return false;
  const auto others = observed.members_of_other_clusters();
  inquiry_.tick(now, observed, others, observed.host.etcd.is_down(), out);
  if (unsure && learn(observed, out)) {
    // The next tick treats it like any member of a replaced cluster.
    keeps_down_ = observed.host.etcd.is_down();
    return true;
  }
  if (told_ && !inquiry_.word())
    inquiry_.believe_unproven();  // the operator has confirmed it
  if (others.empty())
    few_since_ = kNever;
  if (!gives_way_to_ && inquiry_.word()) {
    wait(now, observed, patroni, others.empty(), out);
  } else if (!gives_way_to_) {
    report_foreign_clusters(now, observed, others);
    yield_to_primary(now, observed, out);
  }
  return gives_way_to_ && give_way(now, observed, out);
}

void Rejoin::give_up_cluster(Effects& out) {
  if (gives_way_to_)
    return;
  out.warn("no node has etcd's data any more, so this node helps to found a new cluster");
  gives_way_to_ = ClusterId{};
}

// Its database is compared with the primary's afterwards, so no commit is deleted.
void Rejoin::yield_to_primary(const Now& now, const Observation& observed, Effects& out) {
  const ClusterId successor = cluster_with_our_database(observed);
  const bool is_by_operator = inquiry_.unproven() && !inquiry_.unproven()->superseded.automatic;
  const bool may_yield = observed.state.cluster() && observed.config.automatic_recovery &&
                         !observed.config.shadow && !is_by_operator;
  const bool is_outlived = successor && !follows_leader(now, observed);
  if (!is_outlived_.holds_for(may_yield && is_outlived, now.boot, kOutlivedFor))
    return;
  out.warn("cluster " + to_text(successor) +
           " serves this node's database, and its own has no leader: it sets its etcd data aside "
           "and joins");
  gives_way_to_ = successor;
}

bool Rejoin::must_ask_before_start(const Now& now, const Observation& observed) const {
  return bootstrap_outcome_unknown(observed.state) && observed.host.etcd_data &&
         observed.host.etcd.is_down() && !inquiry_.waits_for(now, observed).empty();
}

// No notice of a recovery was found yet. Reports why etcd is not started, and which nodes hold data
// of another cluster.
void Rejoin::report_foreign_clusters(const Now& now, const Observation& observed,
                                     const std::vector<const gossip::NodeInfo*>& others) {
  const std::string waits_for = inquiry_.waits_for(now, observed);
  keeps_down_ = observed.host.etcd.is_down() && !waits_for.empty();
  if (keeps_down_)
    doing_.push_back({"starting etcd on existing data", waits_for});
  if (others.empty() || bootstrap_outcome_unknown(observed.state))
    return;
  if (observed.state.recovered_from == others.front()->cluster) {
    keeps_down_ = false;
    problem_ = enumerated(names(others)) + " with data of cluster " +
               to_text(others.front()->cluster) +
               " (given up when this node was recovered): it can join this cluster; if its "
               "majority lives, the app has two clusters";
    return;
  }
  problem_ = others.front()->name + " holds data of another etcd cluster (" +
             to_text(others.front()->cluster) + ") than this node (" +
             to_text(observed.state.cluster()) + "): nothing is changed";
  if (!inquiry_.unproven())
    return;
  keeps_down_ = observed.host.etcd.is_down();
  if (inquiry_.unproven()->superseded.automatic)
    return;
  needs_operator_ = true;
  problem_ += ". It says that it was recovered from " +
              observed.name_of(inquiry_.unproven()->superseded.node) +
              ", which was no voter of this node's cluster as far as it knows. If the recovered "
              "cluster is the one to keep, run "
              "`fluxpgctl recover --rejoin` here";
}

void Rejoin::wait(const Now& now, const Observation& observed,
                  const record::PatroniCluster& patroni, bool alone, Effects& out) {
  const record::RecoveryNotice& word = inquiry_.word()->superseded;
  const std::string said = std::string(word.automatic ? "a survivor" : "an operator") +
                           " gave up this node's etcd cluster " + to_text(word.cluster) +
                           " and recovered from " + observed.name_of(word.node) + " as cluster " +
                           to_text(word.successor);
  const bool is_complete =
      word.automatic && confirms_each_commit(patroni, observed.name_of(word.node));
  const bool lives = follows_leader(now, observed) && !is_complete;
  const bool rejected = observed.state.memory()->rejected_recovery == word.successor;
  lives_since_ = lives ? std::min(lives_since_, now.boot) : kNever;
  if (lives || (rejected && !told_)) {
    problem_ = said + "; but its majority " + (lives ? "lives" : "lived on, and is lost now") +
               ", and nothing is changed: the app has two clusters";
    needs_operator_ = !lives;
    if (!lives)
      problem_ += ". If the recovered cluster is to stay, run `fluxpgctl recover --rejoin` here";
    // If this process was stopped together with its etcd, that etcd's last answer is old. So the
    // leader must be seen for a while.
    if (!lives || now.boot - lives_since_ < kLivesFor || rejected)
      return;
    out.warn(problem_);
    out.become(reject_recovery(observed.state, word.successor));
    return;
  }
  keeps_down_ = observed.host.etcd.is_down();
  const std::vector<std::string> there = majority_there(observed);
  if (!there.empty() && !told_ && !word.automatic) {
    few_since_ = kNever;
    needs_operator_ = true;
    problem_ = said + "; " + enumerated(there) +
               " with data of the old one would be its majority, so that data is left alone and "
               "etcd stays as "
               "it is. If the recovered cluster is to stay, run `fluxpgctl recover --rejoin` on "
               "each of them";
    return;
  }
  if (few_since_ == kNever && !alone)
    few_since_ = now.boot;
  doing_.push_back(
      {"joining the recovered cluster " + to_text(inquiry_.word()->answered) + ": " + said,
       "whether more voters of the old one return"});
  if (alone || (now.boot - few_since_ < kFewFor && !told_))
    return;
  out.warn(said + "; this node sets its data of the old cluster aside and joins");
  gives_way_to_ = inquiry_.word()->answered;
}

bool Rejoin::give_way(const Now& now, const Observation& observed, Effects& out) {
  keeps_down_ = true;
  doing_.push_back({*gives_way_to_ ? "joining the recovered cluster " + to_text(*gives_way_to_)
                                   : "giving the lost cluster up",
                    "etcd to stop and its old data to be set aside"});
  if (observed.stopping || now.boot < set_aside_at_ + kSetAsideTakes)
    return false;
  set_aside_at_ = now.boot;
  if (!observed.host.etcd.is_down()) {
    out.push(StopEtcd{"its cluster was replaced by a recovered one"});
    return false;
  }
  if (observed.host.etcd_data) {
    out.push(ArchiveEtcdData{ArchiveEtcdData::Why::kClusterGivenUp});
    return false;
  }
  NodeState next = prepare_rejoin(observed.state, *gives_way_to_);
  next.must_compare_wal = !observed.postgres.system_id.empty();
  next.has_untold_loss = false;  // the successor knows better
  out.become(std::move(next));
  *this = Rejoin{};
  return true;
}

}  // namespace fluxpg::supervisor
