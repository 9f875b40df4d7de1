// Keeps the state of each member: applies news, handles suspicions, marks members dead.
#include <algorithm>

#include "base/names.hpp"
#include "base/search.hpp"
#include "gossip/core/impl.hpp"
#include "gossip/core/precedence.hpp"

namespace fluxpg::gossip {

namespace {

void note_elsewhere(MemberView& member, const NodeInfo& info) {
  if (member.elsewhere != info)
    member.last_elsewhere = TimePoint{};  // whoever spoke may not be who is announced now
  member.elsewhere = info;
}

}  // namespace

const char* to_text(State state) {
  return name_of(state, {"alive", "suspect", "dead", "left"});
}

MemberView* Node::Impl::find(const NodeId& id) {
  const auto it = members_.find(id);
  return it == members_.end() ? nullptr : &it->second;
}

std::vector<NodeId> Node::Impl::live_members() const {
  std::vector<NodeId> result;
  for (const auto& [id, member] : members_) {
    if (!is_gone(member.state))
      result.push_back(id);
  }
  return result;
}

std::vector<NodeId> Node::Impl::alive_members() const {
  std::vector<NodeId> result;
  for (const auto& [id, member] : members_) {
    if (member.state == State::kAlive)
      result.push_back(id);
  }
  return result;
}

bool Node::Impl::alive_at(const Endpoint& endpoint) const {
  return std::any_of(members_.begin(), members_.end(), [&](const auto& entry) {
    return entry.second.state == State::kAlive && entry.second.info.listens_at(endpoint);
  });
}

bool Node::Impl::heard_since(const MemberView& member, TimePoint when) const {
  return std::max(member.last_answer, member.last_indirect) > when;
}

// True if a dead member is too old to be gossiped: half of `forget_after` has passed. Otherwise
// nodes that have forgotten it would learn it again from the others.
bool Node::Impl::old_tombstone(const MemberView& member) const {
  return is_gone(member.state) && now_.boot - member.since >= config_.forget_after / 2;
}

bool Node::Impl::apply(const Rumor& rumor) {
  // Contradicts itself.
  if (rumor.info && (rumor.info->id != rumor.id || rumor.info->incarnation != rumor.incarnation))
    return true;
  if (rumor.id == self_.id) {
    refute_if_needed(rumor);
    return true;
  }
  MemberView* const member = find(rumor.id);
  if (member == nullptr) {
    if (rumor.info)
      meet(rumor);
    return rumor.info.has_value();
  }
  const News news =
      compare(member->info.incarnation, member->state, rumor.incarnation, rumor.state);
  if (rumor.incarnation > member->info.incarnation) {
    if (!rumor.info)
      return false;
    renew(*member, rumor);
  } else if (rumor.incarnation == member->info.incarnation && rumor.info &&
             !member->info.listens_at(rumor.info->gossip_endpoint())) {
    note_elsewhere(*member, *rumor.info);
    conflict(rumor.id, rumor.info->gossip_endpoint());
    return true;
  }
  if (news != News::kOld && rumor.state != State::kAlive)
    hear_accusation(*member, rumor);
  return true;
}

// Refutes news about this node with a higher incarnation. News with a higher incarnation than its
// own comes from an earlier run of this node, and is refuted too.
void Node::Impl::refute_if_needed(const Rumor& rumor) {
  if (rumor.incarnation < self_.incarnation)
    return;
  const bool same_life = rumor.incarnation == self_.incarnation && rumor.state == State::kAlive;
  if (same_life && (!rumor.info || *rumor.info == self_))
    return;
  if (same_life && rumor.info->gossip_endpoint() != self_.gossip_endpoint()) {
    conflict(self_.id, rumor.info->gossip_endpoint());
    return;
  }
  raise_incarnation(Incarnation{rumor.incarnation.value + 1});
}

void Node::Impl::raise_incarnation(Incarnation to) {
  self_.incarnation = to;
  if (to > reserved_) {
    reserved_ = Incarnation{to.value + kIncarnationBlock};
    effects_.push_back(ReserveIncarnations{reserved_});
  }
  spread(Rumor{self_.id, to, State::kAlive, NodeId{}, self_}, true);
}

void Node::Impl::meet(const Rumor& rumor) {
  if (!make_room())
    return;
  MemberView& member = members_[rumor.id];
  member.info = *rumor.info;
  member.since = now_.boot;
  effects_.push_back(StateChanged{rumor.id, State::kAlive, State::kAlive, "joined"});
  if (is_gone(rumor.state)) {
    change(member, rumor.info->leaving ? State::kLeft : State::kDead,
           "was dead before this node learned of it");
    return;
  }
  spread(Rumor{rumor.id, rumor.incarnation, State::kAlive, NodeId{}, rumor.info}, false);
  probe(rumor.id);
  if (rumor.state == State::kSuspect)
    hear_accusation(member, rumor);
}

// Makes room by forgetting the member that has been dead longest. Live members are never forgotten.
bool Node::Impl::make_room() {
  if (members_.size() < config_.max_members)
    return true;
  const auto oldest =
      std::min_element(members_.begin(), members_.end(), [](const auto& a, const auto& b) {
        return std::pair(!is_gone(a.second.state), a.second.since) <
               std::pair(!is_gone(b.second.state), b.second.since);
      });
  if (!is_gone(oldest->second.state))
    return false;
  const NodeId id = oldest->first;
  members_.erase(id);
  links_.forget(id);
  rumors_.forget(id);
  return true;
}

// Applies a newer incarnation. Only the member itself can raise it, so older suspicions are void.
void Node::Impl::renew(MemberView& member, const Rumor& rumor) {
  const bool moved = member.info.gossip_endpoint() != rumor.info->gossip_endpoint();
  const bool was_gone = is_gone(member.state);
  if (moved)
    note_elsewhere(member, member.info);
  member.info = *rumor.info;
  suspicions_.erase(rumor.id);
  member.accusers.clear();
  if (moved) {
    member.rtt = Duration{};
    next_seed_ = std::min(next_seed_, now_.boot + config_.seed_period);
  }
  if (member.state != State::kAlive)
    change(member, State::kAlive, was_gone ? "returned" : "refuted");
  spread(Rumor{rumor.id, rumor.incarnation, State::kAlive, NodeId{}, rumor.info}, false);
  if (moved || was_gone)
    probe(rumor.id);
}

void Node::Impl::hear_accusation(MemberView& member, const Rumor& rumor) {
  if (is_gone(member.state) || rumor.accuser == self_.id)
    return;
  suspect(member, "accused by " + short_text(rumor.accuser));
  Suspicion& suspicion = suspicions_.at(rumor.id);
  const bool new_accuser = !contains(member.accusers, rumor.accuser);
  if (new_accuser && rumor.accuser && member.accusers.size() <= config_.confirmations) {
    member.accusers.push_back(rumor.accuser);
    spread(Rumor{rumor.id, rumor.incarnation, State::kSuspect, rumor.accuser, {}}, false);
  }
  if (is_gone(rumor.state))
    suspicion.called_dead = true;
  const bool ours = contains(member.accusers, self_.id);
  if (suspicion.called_dead && ours && !heard_since(member, suspicion.started)) {
    mark_dead(member);
  } else {
    probe(rumor.id);
  }
}

// Called when this node's own probe failed, or the member refused a connection.
void Node::Impl::accuse(const NodeId& id, const std::string& why) {
  MemberView& member = members_.at(id);
  if (is_gone(member.state))
    return;
  suspect(member, why);
  Suspicion& suspicion = suspicions_.at(id);
  if (contains(member.accusers, self_.id))
    return;
  member.accusers.push_back(self_.id);
  suspicion.not_before = now_.boot;
  spread(Rumor{id, member.info.incarnation, State::kSuspect, self_.id, {}}, true);
  if (suspicion.called_dead && !heard_since(member, suspicion.started))
    mark_dead(member);
}

void Node::Impl::suspect(MemberView& member, const std::string& why) {
  if (member.state != State::kAlive)
    return;
  suspicions_[member.info.id] = Suspicion{now_.boot, now_.boot};
  change(member, State::kSuspect, why);
}

void Node::Impl::mark_dead(MemberView& member) {
  const NodeId id = member.info.id;
  suspicions_.erase(id);
  if (links_.state(id) != LinkState::kRefused)
    links_.set(id, LinkState::kCut);
  const std::size_t accusers = member.accusers.size();
  const std::string why = "did not refute the suspicion of " + std::to_string(accusers) +
                          (accusers == 1 ? " node" : " nodes");
  change(member, member.info.leaving ? State::kLeft : State::kDead, why);
  spread(Rumor{id, member.info.incarnation, member.state, self_.id, {}}, true);
}

void Node::Impl::change(MemberView& member, State to, const std::string& why) {
  effects_.push_back(StateChanged{member.info.id, member.state, to, why});
  member.state = to;
  member.since = now_.boot;
  if (to != State::kAlive)
    next_seed_ = std::min(next_seed_, now_.boot + config_.seed_period);
  if (is_gone(to))
    next_revive_ = std::min(next_revive_, now_.boot + config_.revive_period);
}

void Node::Impl::spread(Rumor rumor, bool urgent) {
  rumors_.add(rumor);
  if (urgent)
    urgent_.push_back(std::move(rumor));
}

// Members that the news is about come first, because only they can refute it.
void Node::Impl::flush_urgent() {
  if (urgent_.empty())
    return;
  std::vector<NodeId> receivers;
  std::vector<NodeId> live = live_members();
  for (const Rumor& rumor : urgent_) {
    if (std::binary_search(live.begin(), live.end(), rumor.id))
      receivers.push_back(rumor.id);
  }
  for (const NodeId& id : shuffled(std::move(live), random_)) {
    if (receivers.size() >= config_.urgent_fanout)
      break;
    if (!contains(receivers, id))
      receivers.push_back(id);
  }
  const Sync news{self_.id, false, std::exchange(urgent_, {}), {}};
  for (const NodeId& id : receivers)
    send(members_.at(id).info.gossip_endpoint(), news);
}

void Node::Impl::conflict(const NodeId& id, const Endpoint& other) {
  const auto known = conflicts_.find({id, other});
  if (known == conflicts_.end() ? conflicts_.size() >= kMaxConflicts
                                : now_.boot < known->second + kConflictAgain)
    return;
  conflicts_[{id, other}] = now_.boot;
  effects_.push_back(IdentityConflict{id, other});
}

}  // namespace fluxpg::gossip
