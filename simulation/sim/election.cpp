// How a node becomes the primary in the simulated replication: switchovers, races for the leader
// key, and promotions.
#include <memory>
#include <utility>

#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace {
constexpr Duration kNoAnswer = seconds(2);
constexpr Duration kRaceAgain = milliseconds(500);
constexpr Duration kAbsenceLasts = seconds(10);
constexpr Duration kStandingIsKnownWithin = seconds(60);
constexpr Duration kBetterNodeStartsWithin = seconds(60);
}  // namespace

bool Replication::switch_over(std::size_t candidate) {
  if (sim_.cluster() == nullptr)
    return false;
  const auto leader = store_.read().leader;
  const bool is_known =
      store_.read().sync.standbys.contains(candidate) || !nodes_[candidate].standing.empty();
  if (!leader || !is_known || !nodes_[*leader].patroni || !answers(*leader, candidate)) {
    return false;
  }
  const std::string request = R"({"leader":")" + seen_.host(*leader).name + R"(","member":")" +
                              seen_.host(candidate).name + "\"}";
  if (!write_now(*leader, {{}, {store_.put("failover", request)}}))
    return false;
  plan_loop(*leader, soon());
  return true;
}

// The primary stops. Only the standbys that are connected get its last records.
void Replication::hand_over(std::size_t host, const PatroniKeys& keys) {
  if (keys.candidate == host || !answers(host, *keys.candidate))
    return write(host, {{}, {store_.remove("failover")}});
  nodes_[host].busy = nodes_[host].shuts_down = true;
  later(host, seconds(1), [this, host, revision = keys.leader_revision] {
    sim_.count("happened: a switchover");
    demote(host, "a switchover was requested");
    write(host, {{store_.has("leader", revision)}, {store_.remove("leader")}},
          [this, host](std::int64_t) { nodes_[host].busy = false; });
  });
}

bool Replication::force_failover(std::size_t candidate) {
  const std::string request = R"({"member":")" + seen_.host(candidate).name + "\"}";
  return nodes_[candidate].role == Role::kStandby &&
         write_now(candidate, {{}, {store_.put("failover", request)}});
}

// A node that starts, clones or rewinds cannot tell its position.
bool Replication::answers(std::size_t host, std::size_t asked) const {
  return nodes_[asked].role != Role::kDown && connects(host, asked, Service::kPatroni);
}

Replication::Position Replication::position(std::size_t host) const {
  const Node& node = nodes_[host];
  Wal known = node.wal;
  known.truncate(obeys(PatroniRule::kPositionOnDisk) || node.has_received ? node.flushed
                                                                          : node.replayed);
  return {known.timeline(), known.end()};
}

// Asks the voters, and takes the leader key if enough of them have no more than this node
// (`decide` in election.py).
void Replication::race(std::size_t host, const PatroniKeys& keys) {
  if (obeys(PatroniRule::kVoterIsDetached))
    set_upstream(host, std::nullopt);
  nodes_[host].voted_under = keys.sync_revision;
  if (keys.candidate == host && (keys.forced || !obeys(PatroniRule::kCandidateNeedsVotes)))
    return acquire(host, keys);
  Node& node = nodes_[host];
  if (std::exchange(node.raced_under, keys.sync_revision) != keys.sync_revision)
    node.races_since = sim_.now();
  if (must_yield(host, keys, sim_.now() - node.races_since < kBetterNodeStartsWithin))
    return;
  if (keys.candidate && keys.candidate != host && keys.members.count(*keys.candidate) > 0 &&
      answers(host, *keys.candidate))
    return;
  HostSet asked = keys.sync.leader ? keys.sync.voters() : keys.members;
  if (sim_.now() - node.races_since < kAbsenceLasts) {
    if (keys.sync.absent.count(host) > 0)
      return;
    const bool is_in_reserve =
        !node.standing.empty() && keys.sync.leader && !keys.sync.voters().contains(host);
    if (is_in_reserve && keys.candidate != host)
      return;
    for (const std::size_t absent : keys.sync.absent)
      asked.erase(absent);
  }
  // Patroni also remembers members whose key has expired. It has forgotten a primary that fluxpg
  // replaces.
  std::erase_if(asked, [&](std::size_t voter) {
    return voter == host || voter >= nodes_.size() ||
           (keys.members.count(voter) == 0 && !answers(host, voter));
  });
  const auto contest =
      std::make_shared<Race>(Race{.keys = keys, .position = position(host), .open = asked.size()});
  if (asked.empty())
    return decide(host, *contest);
  nodes_[host].busy = true;
  for (const std::size_t voter : asked) {
    later(host, connects(host, voter, Service::kPatroni) ? soon() : kNoAnswer,
          [this, host, voter, contest] {
            // A voter that cannot be asked may have left its vote in its member key.
            const bool has_left_vote = nodes_[voter].voted_under == contest->keys.sync_revision &&
                                       nodes_[voter].role == Role::kStandby &&
                                       contest->keys.members.contains(voter) &&
                                       position(voter) <= contest->position;
            if (answers(host, voter) || has_left_vote)
              count_vote(voter, *contest);
            if (answers(host, voter) && connects(voter, host, Service::kPostgres))
              contest->called_back = true;
            if (answers(host, voter) && connects(host, voter, Service::kPostgres))
              contest->reaches_voter = true;
            if (--contest->open == 0)
              decide(host, *contest);
          });
  }
}

void Replication::count_vote(std::size_t voter, Race& race) const {
  if (nodes_[voter].role == Role::kPrimary) {
    race.lost = race.lost || race.keys.sync.absent.count(voter) == 0;
  } else if (position(voter) > race.position) {
    race.lost = race.lost || race.keys.sync.leader != voter;
    ++race.ahead;
  } else if (nodes_[voter].upstream && obeys(PatroniRule::kVoterIsDetached)) {
    race.early = true;
  } else {
    ++race.votes;
  }
}

void Replication::decide(std::size_t host, const Race& race) {
  nodes_[host].busy = false;
  const bool awaits_callback = race.reaches_voter && !race.called_back &&
                               sim_.now() - nodes_[host].races_since < kStandingIsKnownWithin;
  if (awaits_callback && obeys(PatroniRule::kVoterCallsBack))
    return plan_loop(host, milliseconds(200));
  const SyncKey& sync = race.keys.sync;
  const std::size_t needed = sync.quorum + 1 - sync.voters().count(host);
  const bool led_before = sync.leader == host && race.ahead == 0;
  if (!race.lost && (!sync.leader || led_before || race.votes >= needed)) {
    reach(Moment::kVotesCounted, host);
    return acquire(host, race.keys);
  }
  set_upstream(host, std::nullopt);
  const bool missed_an_event = watched_ != race.keys.leader_revision;
  if (race.early || missed_an_event)
    return plan_loop(host, milliseconds(200));
  if (race.keys.candidate == host)
    write(host, {{}, {store_.remove("failover")}});
}

// Each new holder of the leader key writes /sync again. So votes from before its reign cannot win
// after it.
void Replication::acquire(std::size_t host, const PatroniKeys& keys) {
  nodes_[host].busy = true;
  later(host, soon(), [this, host, keys] {
    nodes_[host].busy = false;
    etcd::Txn txn{{store_.has("leader", 0)}, {store_.put("leader", seen_.host(host).name)}};
    if (obeys(PatroniRule::kAnswersAreFresh)) {
      txn.compares.push_back(store_.has("sync", keys.sync_revision));
      SyncKey sync = keys.sync;
      if (keys.forced && keys.candidate == host)
        sync.leader = nodes_.size();  // the lost primary
      if (keys.sync.leader)
        txn.writes.emplace_back(store_.put(sync));
    }
    if (!write_now(host, txn)) {
      if (nodes_[host].role == Role::kPrimary)
        return demote(host, "it could not take the leader key");
      return plan_loop(host, kRaceAgain);
    }
    sim_.trace(host, "takes the leader key");
    lease_ends_ = sim_.now() + kTtl;
    elected_ = host;
    accept_loss(host, keys);
    if (keys.candidate)
      write(host, {{}, {store_.remove("failover")}});
    plan_loop(host, soon());
  });
}

// The new primary first writes /sync: it waits for all earlier voters, and claims its timeline.
void Replication::promote(std::size_t host, const PatroniKeys& keys) {
  Node& node = nodes_[host];
  const std::uint32_t claimed =
      obeys(PatroniRule::kTimelineIsClaimed) ? std::max(keys.sync.timeline, keys.timeline) : 0;
  SyncKey sync{host, keys.sync.voters(), keys.sync.quorum,
               std::max(claimed, node.wal.timeline()) + 1};
  if (keys.sync.leader == nodes_.size())
    sync.timeline += kUnseenTimelines;
  sync.standbys.erase(host);
  node.busy = true;
  write(host, {{store_.has("sync", keys.sync_revision)}, {store_.put(sync)}},
        [this, host, sync, run = node.run](std::int64_t written) {
          nodes_[host].busy = nodes_[host].promotes = written != 0 && nodes_[host].run == run;
          if (!nodes_[host].promotes)
            return plan_loop(host, kRaceAgain);
          reach(Moment::kTimelineClaimed, host);
          later(host, milliseconds(100) + sim_.random().below(milliseconds(400)),
                [this, host, sync] {
                  nodes_[host].busy = false;
                  if (std::exchange(nodes_[host].promotes, false))
                    lead(host, sync);
                });
        });
}

// A promotion replays all WAL on the disk.
void Replication::lead(std::size_t host, const SyncKey& sync) {
  Node& node = nodes_[host];
  sim_.trace(host, "becomes PostgreSQL's primary");
  sim_.trace(host, "has written /sync: " + store_.put(sync).value);
  sim_.count("happened: a new primary");
  set_upstream(host, std::nullopt);
  node.wal.promote(++reigns_, sync.timeline);
  node.flushed = node.replayed = node.wal.end();
  node.names = sync.standbys;
  node.needed = node.names.size() - std::min(node.names.size(), sync.quorum);
  if (node.needed == 0 && seen_.options().instances > 1)
    node.needed = 1;
  open_for_writes(host);
  check_.promoted(host, node.wal, elected_ != host);
  reach(Moment::kPromoted, host);
  plan_loop(host, milliseconds(10));
}

void Replication::open_for_writes(std::size_t host) {
  Node& node = nodes_[host];
  set_role(host, Role::kPrimary);
  is_back(host);
  node.answered = node.wal.end();
  node.leads_since = sim_.now();
  node.alone_since = kNever;
}

}  // namespace fluxpg::simulation
