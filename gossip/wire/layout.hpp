// The fields of each structure, their order and their limits, for both reading and writing.
//
// Add new fields at the end of a structure, as std::optional, because older nodes don't send them.
// See "Adding a field" in WIRE.md.
#pragma once

#include <concepts>
#include <type_traits>

#include "gossip/core/message.hpp"
#include "gossip/wire/limits.hpp"

namespace fluxpg::wire {

template <class T, class U>
concept Is = std::same_as<std::remove_const_t<T>, U>;

// A field with its limit. T is const when writing.
template <class T>
struct Text {
  T& value;
  std::size_t max;
};
template <class T>
struct Ipv4 {
  T& value;
};
template <class T>
struct List {
  T& value;
  std::size_t max;
};
template <class T>
struct Choice {
  T& value;
  std::remove_const_t<T> last;
};
template <class T>
struct NotNegative {
  T& value;
};
// An optional field at the end of a structure that nodes pass on. It is not written for a node that
// does not know it. That node would keep a nil as an unknown field, and refute its own
// announcement.
template <class T>
struct Newest {
  T& value;
  bool is_written;
};

// Deduction guides for clang 14, which cannot deduce them itself.
template <class T>
Text(T&, std::size_t) -> Text<T>;
template <class T>
Ipv4(T&) -> Ipv4<T>;
template <class T>
List(T&, std::size_t) -> List<T>;
template <class T>
Choice(T&, std::remove_const_t<T>) -> Choice<T>;
template <class T>
NotNegative(T&) -> NotNegative<T>;
template <class T>
Newest(T&, bool) -> Newest<T>;

void layout(auto& a, Is<Endpoint> auto& v) {
  a(Text{v.address, kMaxAddress}, v.port);
}

void layout(auto& a, Is<gossip::Ports> auto& v) {
  a(v.postgres, v.patroni, v.etcd_client, v.etcd_peer, v.gossip);
}

void layout(auto& a, Is<gossip::NodeInfo> auto& v) {
  const bool is_new = v.protocol || v.unknown.count != 0;
  a(v.id, v.incarnation, Text{v.name, kMaxName}, Ipv4{v.address}, v.ports,
    Text{v.version, kMaxName}, Choice{v.data, gossip::DataState::kOnlyPostgres}, v.cluster,
    v.member, Text{v.system_id, kMaxName}, v.timeline, v.lsn, Text{v.postgres_role, kMaxName},
    v.shadow, v.stopping, v.leaving, v.founding_round, Text{v.founding_token, kMaxToken},
    v.postgres_settings, v.predecessor, v.roles,
    Newest{v.orders_new_database, is_new || v.orders_new_database}, Newest{v.protocol, is_new},
    Newest{v.condition, is_new}, Newest{v.remains, is_new}, v.unknown);
}

void layout(auto& a, Is<gossip::Condition> auto& v) {
  a(v.has_resigned, v.etcd_follows);
}
void layout(auto& a, Is<gossip::Remains> auto& v) {
  a(v.etcd_rank, v.etcd_revision, v.timeline, v.lsn, v.complete_until_ms, v.goes_on_at_ms,
    Text{v.awaited, kMaxName});
}

void layout(auto& a, Is<gossip::Roles> auto& v) {
  a(v.standing, v.steps_down, List{v.unreached, gossip::Roles::kMaxUnreached});
}
void layout(auto& a, Is<gossip::Predecessor> auto& v) {
  a(Text{v.system_id, kMaxName}, v.timeline);
}

void layout(auto& a, Is<gossip::Rumor> auto& v) {
  a(v.id, v.incarnation, Choice{v.state, gossip::State::kLeft}, v.accuser, v.info);
}

void layout(auto& a, Is<gossip::Link> auto& v) {
  a(Choice{v.state, gossip::LinkState::kRefused}, v.rtt_ms);
}

void layout(auto& a, Is<gossip::LinkRow> auto& v) {
  a(v.from, v.version, List{v.to, kMaxLinks});
}

void layout(auto& a, Is<gossip::Statement> auto& v) {
  a(v.node, v.nonce, v.member, v.cluster, NotNegative{v.age}, v.signature);
}

void layout(auto& a, Is<gossip::Ping> auto& v) {
  a(v.nonce, v.from, v.incarnation, v.reply_to, v.wants_statement, List{v.rumors, kMaxRumors},
    List{v.links, kMaxLinkRows});
}

void layout(auto& a, Is<gossip::Ack> auto& v) {
  a(v.nonce, v.from, v.incarnation, List{v.rumors, kMaxRumors}, List{v.links, kMaxLinkRows},
    v.statement);
}

void layout(auto& a, Is<gossip::IndirectPing> auto& v) {
  a(v.nonce, v.from, v.target, v.target_endpoint);
}

void layout(auto& a, Is<gossip::IndirectAck> auto& v) {
  a(v.nonce, v.from, v.target, v.target_incarnation);
}

void layout(auto& a, Is<gossip::Sync> auto& v) {
  a(v.from, v.wants_reply, List{v.members, kMaxRumors}, List{v.links, kMaxLinkRows});
}

void layout(auto& a, Is<gossip::StatusLine> auto& v) {
  a(v.question, v.following, Text{v.text, kMaxStatusLine});
}

void layout(auto& a, Is<gossip::Bulletin> auto& v) {
  a(v.from, Text{v.topic, kMaxName}, Text{v.text, kMaxBulletin}, v.grace_ms, v.cluster);
}

void layout(auto& a, Is<gossip::ListRequest> auto& v) {
  a(v.from);
}

void layout(auto& a, Is<gossip::ListRow> auto& v) {
  a(Ipv4{v.address}, v.running_since);
}

void layout(auto& a, Is<gossip::ListCopy> auto& v) {
  a(Text{v.backend, kMaxUrl}, List{v.rows, kMaxList}, v.instances);
}

void layout(auto& a, Is<verdict::Electorate> auto& v) {
  a(v.cluster, List{v.voters, kMaxVoters});
}

void layout(auto& a, Is<verdict::Victim> auto& v) {
  a(v.member, Text{v.peer_url, kMaxUrl}, v.node, v.incarnation);
}

void layout(auto& a, Is<verdict::Ballot> auto& v) {
  a(v.id, v.opener, v.victim, v.electorate, v.revision, Text{v.why, kMaxReason}, v.opened_at);
}

void layout(auto& a, Is<verdict::Evidence> auto& v) {
  a(Text{v.kind, kMaxName}, Text{v.outcome, kMaxReason}, v.ms);
}

void layout(auto& a, Is<verdict::Vote> auto& v) {
  a(v.ballot, v.voter, v.node, Choice{v.choice, verdict::Choice::kAbstain},
    Choice{v.listing, verdict::Listing::kUnlisted}, Text{v.reason, kMaxReason},
    List{v.evidence, kMaxEvidence}, v.signature);
}

void layout(auto& a, Is<verdict::Founder> auto& v) {
  a(v.node, Text{v.name, kMaxName}, Text{v.peer_url, kMaxUrl});
}

void layout(auto& a, Is<verdict::DatabaseCopy> auto& v) {
  a(Text{v.system_id, kMaxName}, v.node, v.timeline, v.lsn);
}

void layout(auto& a, Is<verdict::FoundingPlan> auto& v) {
  a(v.round, v.proposer, Text{v.token, kMaxToken}, v.counted, List{v.founders, kMaxFounders},
    v.database);
}

void layout(auto& a, Is<verdict::FoundingPromise> auto& v) {
  a(v.round, Text{v.token, kMaxToken}, v.node, v.promised, Text{v.reason, kMaxReason});
}

void layout(auto& a, Is<verdict::FoundingStart> auto& v) {
  a(v.plan);
}

}  // namespace fluxpg::wire
