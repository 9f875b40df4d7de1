// The rule by which a voter answers a ballot, from what it found out since the ballot arrived.
//
// A new rule needs a finding, which supervisor/core/etcd/ballot/responder.cpp fills in, and a
// Ground, whose sentence is in supervisor/core/report/membership.cpp.
#pragma once

#include <cstdint>
#include <optional>

#include "base/time.hpp"
#include "gossip/verdict/types.hpp"

namespace fluxpg::verdict {

// A node runs etcd and the daemon, and either can fail alone. The member is the etcd.
struct Findings {
  // About this voter.
  bool is_victim = false;
  bool is_unwell = false;  // it was just suspended, its clock has jumped, or its timers run late
  std::optional<Electorate> own_list;  // as its own etcd shows it; nullopt: that did not answer

  // About the victim. Only answers to questions that were asked after the ballot arrived count.
  bool etcd_answered_as_victim = false;  // with exactly the ids of the victim and of this cluster
  bool daemon_answered = false;
  bool victim_vouched = false;  // the daemon's answer is signed, and says that its etcd answers
  bool leaves = false;          // it has announced the voluntary removal that the ballot is about
  Duration vouched_ago = Duration::max();  // since its etcd was last known to work

  Duration silent_etcd_wait{};  // how long a daemon that answers protects its silent etcd
};

// Each ground leads to exactly one choice.
enum class Ground : std::uint8_t {
  // To veto.
  kEtcdAnswered,
  kDaemonVouched,
  kOwnLeaveIsOff,
  // To abstain.
  kUnwell,
  kOwnEtcdIsSilent,
  kOtherVoters,
  kEtcdIsSilentBriefly,
  kNoAnnouncement,
  kOwnEviction,
  // To agree.
  kNoAnswer,
  kEtcdIsSilentForLong,
  kAnnouncement,
};

struct Judgement {
  Choice choice = Choice::kAbstain;
  Ground ground = Ground::kUnwell;
};

Judgement judge(const Ballot& ballot, const Findings& findings);

}  // namespace fluxpg::verdict
