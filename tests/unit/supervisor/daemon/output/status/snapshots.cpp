#include "tests/unit/supervisor/daemon/output/status/snapshots.hpp"

namespace fluxpg::report {
namespace {

using record::samples::member;
using record::samples::node;

supervisor::MemberRow row(std::uint8_t number) {
  supervisor::MemberRow result;
  result.node = node(number);
  result.name = "node-198-18-0-1" + std::to_string(number);
  result.endpoint = "198.18.0.1" + std::to_string(number) + ":7946";
  result.gossip = gossip::State::kAlive;
  result.gossip_for_seconds = 7300;
  result.incarnation = {number};
  result.member = member(number);
  result.role = supervisor::EtcdRole::kVoter;
  result.leader = number == 1;
  result.postgres = number == 1 ? supervisor::PostgresRole::kPrimary : supervisor::PostgresRole::kReplica;
  result.listed = discovery::Presence::kListed;
  result.version = "0.1.0";
  return result;
}

}  // namespace

Signature Checksums::of(const NodeId& signer, std::string_view bytes) {
  Signature result;
  std::uint64_t hash = 14695981039346656037ULL;
  const auto mix = [&](std::uint8_t byte) { hash = (hash ^ byte) * 1099511628211ULL; };
  for (const std::uint8_t byte : signer.bytes) mix(byte);
  for (const char c : bytes) mix(static_cast<std::uint8_t>(c));
  for (std::size_t i = 0; i < 8; ++i) result.bytes[i] = static_cast<std::uint8_t>(hash >> (8 * i));
  return result;
}

void sign_again(record::Record& record) {
  for (verdict::Vote& vote : record.certificate.votes) {
    vote.signature = Checksums::of(vote.node, verdict::signed_bytes(record.certificate.ballot, vote));
  }
}

record::Record signed_removal() {
  record::Record result = record::samples::removal();
  sign_again(result);
  return result;
}

NodeStatus healthy() {
  NodeStatus s;
  s.app = "orders-db";
  s.version = "0.1.0";
  s.backups = "the newest backup is 5 h old; losing all nodes now would lose the last 30 s of writes";
  s.replaced = {"node-2", {"node-1", "node-3"}, 1700000000000};
  s.voters = s.voters_live = 3;
  s.failures_survivable = 1;
  s.cluster = {0x7384a1c09b5e2f4fULL};
  s.self = node(1);
  s.self_name = "node-198-18-0-11";
  s.remover = node(1);
  s.epoch = {16};
  for (std::uint8_t i = 1; i <= 3; ++i) {
    s.members.push_back(row(i));
    s.nodes.push_back(node(i));
    for (std::uint8_t j = 1; j <= 3; ++j) {
      if (i != j) s.links.push_back({node(i), node(j), gossip::LinkState::kOk, static_cast<std::uint32_t>(i + j)});
    }
  }
  s.counters = {{"discovery_bad_answers.not_json", 2},
                {"discovery_bad_answers.timeout", 1},
                {"discovery_good_answers", 40},
                {"evictions.unlisted.done", 1},
                {"gossip_ill_health", 1},
                {"gossip_sent", 1234},
                {"verdict.vetoed", 1}};
  return s;
}

NodeStatus far_apart() {
  NodeStatus s = healthy();
  for (supervisor::MemberRow& member : s.members) {
    const bool leads = member.node == s.self;
    member.vitals = {.answers = true, .commits = leads, .streams = !leads, .lag_bytes = 0, .lag_seconds = 0, .primary = leads};
    member.vitals->free_bytes = 12'000'000'000;
    member.round_trip_ms = leads ? 0 : 60;
  }
  s.members[0].reads = {0, 0, std::nullopt, "it is the primary", supervisor::ClientTrips{}};
  s.members[1].reads = {9700, 300, 0.97, "", supervisor::ClientTrips{23000, 2000, 0.92, 140}, milliseconds(250)};
  s.suggestions = {{"local-reads", "node-198-18-0-13", "the clients of node-198-18-0-13 mostly read"}};
  return s;
}

NodeStatus degraded() {
  NodeStatus s = healthy();
  s.voters_live = 2;
  s.failures_survivable = 0;
  s.problems = {
      {"voter-dead", "node-198-18-0-13", "node-198-18-0-13 is dead since 31 s and still votes: one more failure stops every write."},
      {"too-few-voters", "", "No replacement is listed yet; the Flux network starts one only after the row of the dead instance is gone."}};
  supervisor::MemberRow& dead = s.members[2];
  dead.gossip = gossip::State::kDead;
  dead.gossip_for_seconds = 31.4;
  dead.postgres = supervisor::PostgresRole::kUnknown;
  dead.listed = discovery::Presence::kUnlisted;
  dead.note = "agreed dead; absent from 4 answers of 3 backends for 52 s, evicted after 60 s";
  s.links[1].state = gossip::LinkState::kRefused;
  s.links[3].state = gossip::LinkState::kCut;
  s.links[4].state = s.links[5].state = gossip::LinkState::kUnknown;
  s.doing = {{"evicting node-198-18-0-13", "8 s more of absence from the listing"}, {"renewing the remover key", ""}};
  supervisor::BallotView ballot;
  ballot.victim = member(3);
  ballot.victim_name = "node-198-18-0-13";
  ballot.agreeing = 1;
  ballot.needed = 2;
  ballot.state = supervisor::BallotState::kCollecting;
  ballot.detail = "no answer of node-198-18-0-12 yet";
  ballot.votes = {record::samples::removal().certificate.votes[0]};
  ballot.seconds_ago = 1.2;
  s.ballot = ballot;
  s.history = {record::samples::promotion()};
  s.history[0].outcome = record::Outcome::kDone;
  s.history[0].epoch = {14};
  return s;
}

NodeStatus majority_lost() {
  NodeStatus s = degraded();
  s.voters_live = 1;
  s.ballot.reset();
  s.remover.reset();
  s.evictions = supervisor::Evictions::kPaused;
  s.members[1].gossip = gossip::State::kSuspect;
  s.members[1].gossip_for_seconds = 2;
  s.problems = {{"majority-lost", "", "1 of 3 voters answers, 2 are needed. It comes back when node-198-18-0-12 or node-198-18-0-13 does.",
                 supervisor::Severity::kCritical}};
  s.doing.clear();
  return s;
}

NodeStatus empty() {
  NodeStatus s;
  s.app = "orders-db";
  s.self = node(1);
  s.add({"no-cluster", "", "there is no cluster yet"});
  return s;
}

}  // namespace fluxpg::report
