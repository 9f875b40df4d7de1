#include "gossip/core/asymmetric_links.hpp"

#include <algorithm>

namespace fluxpg::gossip {

namespace {

constexpr Duration kSpeaks = seconds(5);
constexpr Duration kReportedAfter = seconds(10);
constexpr Duration kCheckEvery = seconds(1);
constexpr std::size_t kMost = 4096;

bool is_bad(const Node& gossip, const NodeId& from, const NodeId& to) {
  const auto row = gossip.links().find(from);
  if (row == gossip.links().end())
    return false;
  const auto link = row->second.to.find(to);
  return link != row->second.to.end() && link->second.state != LinkState::kOk &&
         link->second.state != LinkState::kUnknown;
}

}  // namespace

void AsymmetricLinks::pinged(TimePoint now, const NodeId& from) {
  if (pinged_.size() < kMost || pinged_.count(from) > 0)
    pinged_[from] = now;
}

void AsymmetricLinks::note(TimePoint now, const NodeId& id, bool one_way) {
  if (!one_way)
    since_.erase(id);
  if (one_way)
    since_.emplace(id, now);
}

void AsymmetricLinks::look(TimePoint now, const Node& gossip) {
  if (now < next_look_)
    return;
  next_look_ = now + kCheckEvery;
  std::erase_if(pinged_, [now](const auto& entry) { return now - entry.second > kSpeaks; });
  const NodeId self = gossip.self().id;
  std::size_t others = 0;
  std::size_t without_us = 0;
  for (const auto& [id, member] : gossip.members()) {
    const bool speaks = pinged_.count(id) > 0;
    note(now, id, speaks && is_bad(gossip, self, id));
    if (member.state != State::kAlive || is_bad(gossip, self, id))
      continue;
    ++others;
    if (is_bad(gossip, id, self))
      ++without_us;
  }
  std::erase_if(since_, [&](const auto& entry) {
    return entry.first != self && gossip.members().count(entry.first) == 0;
  });
  note(now, self, others > 0 && without_us == others);
}

std::vector<std::string> AsymmetricLinks::problems(TimePoint now, const Node& gossip) const {
  std::vector<std::string> result;
  for (const auto& [id, since] : since_) {
    if (now - since < kReportedAfter)
      continue;
    const bool own = id == gossip.self().id;
    const NodeInfo& info = own ? gossip.self() : gossip.members().at(id).info;
    const std::string port = "the gossip port of " + (own ? std::string("this node") : info.name) +
                             " (" + to_text(info.gossip_endpoint()) + ")";
    result.push_back(
        port +
        (own ? " cannot be reached by any other node" : " cannot be reached from this node") +
        ", although " + (own ? "they" : "it") +
        (own ? " answer this node" : " sends messages to this node") +
        ". Check that the port is open from outside and that the address is right.");
  }
  return result;
}

}  // namespace fluxpg::gossip
