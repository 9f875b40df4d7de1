// The rule by which a voter answers a ballot, from what it found out since the ballot arrived.
#pragma once

#include <optional>
#include <string>

#include "base/time.hpp"
#include "gossip/verdict/types.hpp"

namespace fluxpg::verdict {

// What the voter found out since the ballot arrived.
struct Findings {
  std::string unwell;  // why this node's own observations cannot be trusted now; empty: they can
  // The voters that this node's own etcd shows; nullopt: it did not answer.
  std::optional<Electorate> own_list;
  bool etcd_answered_as_victim = false;  // an etcd answered with exactly the member id under ballot
  bool victim_vouched = false;   // the member's daemon signed that its etcd answered just now
  bool daemon_answered = false;  // the member's daemon answered, but did not confirm its etcd
  bool leaves = false;           // the member announced that it leaves for good
  Duration vouched_ago = Duration::max();  // time since the member's etcd was last known to work
  // A silent etcd may be removed after this time, although its daemon answers
  // (silent_etcd_consent).
  Duration consent_after{};
};

struct Judgement {
  Choice choice = Choice::kAbstain;
  std::string reason;
};

// A sign of life from the member's etcd is a veto, unless the ballot is about a member that wants
// to leave. If this node cannot judge, it abstains.
Judgement judge(const Ballot& ballot, const Findings& findings);

}  // namespace fluxpg::verdict
