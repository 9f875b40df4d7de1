// Keeps what each node, this one included, last said about each topic.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "gossip/core/message.hpp"

namespace fluxpg::runtime {

struct Posting {
  NodeId node;
  std::string text;
  TimePoint heard;  // when it last arrived, changed or not
};

class BulletinBoard {
 public:
  static constexpr Duration kRepeat = seconds(2);
  static constexpr Duration kKeep = minutes(2);
  static constexpr std::size_t kMaxPostings = 2048;  // 100 nodes with 20 topics

  // `broadcast` sends to all other nodes.
  BulletinBoard(NodeId self, std::function<TimePoint()> now, std::function<void(const gossip::Bulletin&)> broadcast);

  // `text` is JSON in ASCII, of at most wire::kMaxBulletin bytes. A change is sent at once. An empty text withdraws the topic.
  void post(const std::string& topic, const std::string& text);
  // A withdrawal can be lost and a node can die, so the reader says how old a posting may be.
  std::vector<Posting> read(const std::string& topic, Duration at_most) const;
  // Calls `changed` when another node says something new about the topic, or withdraws it.
  void listen(const std::string& topic, std::function<void(const Posting&)> changed);

  void take(const gossip::Bulletin& bulletin);
  void tick();

 private:
  NodeId self_;
  std::function<TimePoint()> now_;
  std::function<void(const gossip::Bulletin&)> broadcast_;
  std::map<std::pair<std::string, NodeId>, Posting> postings_;
  std::multimap<std::string, std::function<void(const Posting&)>> listeners_;
};

}  // namespace fluxpg::runtime
