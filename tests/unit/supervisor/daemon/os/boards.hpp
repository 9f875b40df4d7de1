// The bulletin boards of a cluster on virtual time. The first five nodes are the voters.
#pragma once

#include <deque>

#include "supervisor/daemon/os/bulletin_board.hpp"

namespace fluxpg::daemon::test {

struct Boards {
  explicit Boards(std::size_t nodes) {
    for (std::size_t from = 0; from < nodes; ++from) {
      // The port is the node's index.
      members.push_back({NodeId{{static_cast<std::uint8_t>(from + 1)}}, {"", static_cast<std::uint16_t>(from)}, {}, from < 5});
      const auto send = [this, from](const Endpoint& to, gossip::Bulletin bulletin) {
        if (passes(from, bulletin)) of[to.port].take(bulletin);
      };
      of.emplace_back(
          members.back().node, [this] { return now; }, send);
    }
    meet();
  }
  void meet() {
    for (BulletinBoard& board : of) board.meet(members);
  }
  void pass(int count) {
    for (int second = 0; second < count; ++second) {
      now += seconds(1);
      for (BulletinBoard& board : of) board.tick();
    }
  }

  TimePoint now{minutes(60)};
  std::vector<BulletinBoard::Member> members;
  std::deque<BulletinBoard> of;
  std::function<bool(std::size_t from, gossip::Bulletin&)> passes = [](std::size_t, gossip::Bulletin&) { return true; };
};

}  // namespace fluxpg::daemon::test
