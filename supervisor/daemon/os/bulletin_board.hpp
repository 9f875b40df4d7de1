// Keeps what each node, this one included, last said about each topic.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "gossip/core/message.hpp"
#include "supervisor/core/interface/bulletin_pace.hpp"

namespace fluxpg::daemon {

struct Posting {
  NodeId node;
  std::string text;
  TimePoint heard;    // when it last arrived, changed or not. During its grace, that is always now
  Duration age = {};  // how long before `heard` it really arrived
};

class BulletinBoard {
 public:
  static constexpr Duration kKeep = minutes(2);
  // 20 topics of 100 nodes, and of those that they have replaced.
  static constexpr std::size_t kMaxPostings = 8192;

  struct Member {
    NodeId node;
    Endpoint endpoint;
    Incarnation incarnation = {};
    bool decides = false;  // it is the primary or a voter
    bool is_cut = false;   // it lives, but this node does not reach it
  };
  enum class Figures : std::uint8_t {
    kUrgent,
    kCanWait
  };  // for the nodes that decide
  using Send = std::function<void(const Endpoint&, const gossip::Bulletin&)>;

  BulletinBoard(NodeId self, std::function<TimePoint()> now, Send send);

  // `text` is JSON in ASCII, of at most wire::kMaxBulletin bytes. A change is sent at once. An
  // empty text withdraws the topic.
  void post(const std::string& topic, const std::string& text) { post(topic, text, text); }
  // For a text with figures that change all the time. Only a change of `gist` is news, which every
  // node gets at once.
  void post(const std::string& topic, const std::string& text, const std::string& gist,
            Figures figures = Figures::kUrgent);
  // A withdrawal can be lost and a node can die, so the reader says how old a posting may be.
  std::vector<Posting> read(const std::string& topic, Duration at_most) const;
  // Calls `changed` when another node says something new about the topic, or withdraws it.
  void listen(const std::string& topic, std::function<void(const Posting&)> changed);

  // All live nodes, this one included, in an order that is the same on each.
  void meet(const std::vector<Member>& members);
  void take(const gossip::Bulletin& bulletin);
  void tick();

 private:
  struct Said {
    std::string text;
    TimePoint at{};
    Duration grace{};
  };
  struct OwnTopic {
    std::string gist;
    TimePoint news_at{};
    Figures figures = Figures::kUrgent;
  };
  struct Sent {
    TimePoint at{};
    Duration pause{};
  };
  struct Reader {
    Member member;
    std::int64_t turn = 0;
    bool waits = false;  // see PaceFacts
    TimePoint since{};
    std::map<std::string, Sent> sent;  // by topic
  };

  supervisor::Pace pace_for(const Reader& reader, const OwnTopic& topic) const;
  void send(Reader& reader, const std::string& topic, const supervisor::Pace& pace);
  bool reaches(const NodeId& node) const;

  NodeId self_;
  std::function<TimePoint()> now_;
  Send send_;
  bool decides_ = false;
  std::map<NodeId, Reader> readers_;
  std::map<std::string, OwnTopic> own_;
  std::map<std::pair<std::string, NodeId>, Said> postings_;
  std::multimap<std::string, std::function<void(const Posting&)>> listeners_;
};

}  // namespace fluxpg::daemon
