#include "supervisor/daemon/os/bulletin_board.hpp"

#include <utility>

namespace fluxpg::runtime {

BulletinBoard::BulletinBoard(NodeId self, std::function<TimePoint()> now, std::function<void(const gossip::Bulletin&)> broadcast)
    : self_(self), now_(std::move(now)), broadcast_(std::move(broadcast)) {}

void BulletinBoard::post(const std::string& topic, const std::string& text) {
  Posting& own = postings_[{topic, self_}];
  if (own.text == text) return;
  own = {self_, text, now_()};
  broadcast_({self_, topic, text});
}

std::vector<Posting> BulletinBoard::read(const std::string& topic, Duration at_most) const {
  const TimePoint now = now_();
  std::vector<Posting> found;
  for (const auto& [key, posting] : postings_) {
    const bool fresh = posting.node == self_ || now - posting.heard <= at_most;
    if (key.first == topic && fresh && !posting.text.empty()) found.push_back(posting);
  }
  return found;
}

void BulletinBoard::listen(const std::string& topic, std::function<void(const Posting&)> changed) {
  listeners_.emplace(topic, std::move(changed));
}

void BulletinBoard::take(const gossip::Bulletin& bulletin) {
  const std::pair key{bulletin.topic, bulletin.from};
  if (bulletin.from == self_ || (postings_.size() >= kMaxPostings && !postings_.contains(key))) return;
  const Posting posting{bulletin.from, bulletin.text, now_()};
  if (std::exchange(postings_[key], posting).text == posting.text) return;
  for (const auto& [topic, changed] : listeners_) {
    if (topic == bulletin.topic) changed(posting);
  }
}

void BulletinBoard::tick() {
  const TimePoint now = now_();
  for (auto& [key, posting] : postings_) {
    if (posting.node != self_ || posting.text.empty() || now - posting.heard < kRepeat) continue;
    posting.heard = now;
    broadcast_({self_, key.first, posting.text});
  }
  std::erase_if(postings_, [now](const auto& entry) { return now - entry.second.heard > kKeep; });
}

}  // namespace fluxpg::runtime
