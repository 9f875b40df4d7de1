#include "supervisor/daemon/os/bulletin_board.hpp"

#include <utility>

namespace fluxpg::daemon {

namespace {
// A reader that misses a withdrawal would believe the old text until the end of its grace.
constexpr Duration kWithdrawalIsRepeatedFor = seconds(20);
}  // namespace

BulletinBoard::BulletinBoard(NodeId self, std::function<TimePoint()> now, Send send)
    : self_(self), now_(std::move(now)), send_(std::move(send)) {}

void BulletinBoard::post(const std::string& topic, const std::string& text, const std::string& gist,
                         Figures figures) {
  // An empty first text is news, too, because it withdraws what this node said before its restart.
  const bool is_news = !own_.contains(topic) || own_.at(topic).gist != gist;
  if (is_news)
    own_[topic] = {gist, now_(), figures};
  const bool has_changed = std::exchange(postings_[{topic, self_}].text, text) != text;
  if (!has_changed && !is_news)
    return;
  for (auto& [node, reader] : readers_) {
    const supervisor::Pace pace = pace_for(reader, own_.at(topic));
    if (pace.is_full() ? has_changed : is_news)
      send(reader, topic, pace);
  }
}

std::vector<Posting> BulletinBoard::read(const std::string& topic, Duration at_most) const {
  const TimePoint now = now_();
  std::vector<Posting> found;
  for (const auto& [key, said] : postings_) {
    if (key.first != topic || said.text.empty())
      continue;
    const NodeId& author = key.second;
    const TimePoint arrived = author == self_ ? now : said.at;
    // Silence means that there is no news, but only from an author that could have sent some.
    const bool has_grace = reaches(author);
    const Duration age = has_grace ? std::min(said.grace, now - arrived) : Duration::zero();
    if (now - arrived <= at_most + age)
      found.push_back({author, said.text, arrived + age, age});
  }
  return found;
}

void BulletinBoard::listen(const std::string& topic, std::function<void(const Posting&)> changed) {
  listeners_.emplace(topic, std::move(changed));
}

void BulletinBoard::meet(const std::vector<Member>& members) {
  const auto own = std::ranges::find(members, self_, &Member::node);
  decides_ = own != members.end() && own->decides;
  std::map<NodeId, Reader> before = std::exchange(readers_, {});
  for (auto member = members.begin(); member != members.end(); ++member) {
    if (member->node == self_)
      continue;
    const bool is_new = !before.contains(member->node);
    Reader reader = std::move(before[member->node]);
    const bool may_have_restarted = reader.member.incarnation != member->incarnation;
    const bool is_reached_again = reader.member.is_cut && !member->is_cut;
    if (is_new || may_have_restarted || is_reached_again) {
      reader.since = now_();
      reader.sent.clear();
    }
    reader.member = *member;
    reader.turn = (member - own + std::ssize(members)) % std::ssize(members);
    readers_.emplace(member->node, std::move(reader));
  }
}

void BulletinBoard::take(const gossip::Bulletin& bulletin) {
  const std::pair key{bulletin.topic, bulletin.from};
  if (bulletin.from == self_ || (postings_.size() >= kMaxPostings && !postings_.contains(key)))
    return;
  if (const auto reader = readers_.find(bulletin.from); reader != readers_.end())
    reader->second.waits = bulletin.grace_ms.has_value();
  const Said said{bulletin.text, now_(), milliseconds(bulletin.grace_ms.value_or(0))};
  if (std::exchange(postings_[key], said).text == said.text)
    return;
  for (const auto& [topic, changed] : listeners_) {
    if (topic == bulletin.topic)
      changed({bulletin.from, said.text, said.at});
  }
}

void BulletinBoard::tick() {
  const TimePoint now = now_();
  for (const auto& [topic, own] : own_) {
    const bool is_withdrawn = postings_.at({topic, self_}).text.empty();
    if (is_withdrawn && now - own.news_at > kWithdrawalIsRepeatedFor)
      continue;
    for (auto& [node, reader] : readers_) {
      const supervisor::Pace pace = pace_for(reader, own);
      if (is_withdrawn && pace.is_full())
        continue;
      const Sent last = reader.sent[topic];
      const Duration pause = pace.is_full() ? pace.pause : last.pause;
      if (now - last.at >= pause)
        send(reader, topic, pace);
    }
  }
  std::erase_if(postings_, [&](const auto& each) {
    return each.first.second != self_ && now - each.second.at > kKeep + each.second.grace;
  });
}

supervisor::Pace BulletinBoard::pace_for(const Reader& reader, const OwnTopic& topic) const {
  const TimePoint now = now_();
  const bool both_decide = decides_ && reader.member.decides && topic.figures == Figures::kUrgent;
  const Duration calm_for = now - std::max(topic.news_at, reader.since);
  return supervisor::bulletin_pace(
      now, {std::ssize(readers_) + 1, reader.turn, both_decide, reader.waits, calm_for});
}

void BulletinBoard::send(Reader& reader, const std::string& topic, const supervisor::Pace& pace) {
  reader.sent[topic] = {now_(), pace.pause};
  send_(reader.member.endpoint, {self_, topic, postings_.at({topic, self_}).text,
                                 static_cast<std::uint32_t>(to_ms(pace.grace))});
}

bool BulletinBoard::reaches(const NodeId& node) const {
  const auto reader = readers_.find(node);
  return reader != readers_.end() && !reader->second.member.is_cut;
}

}  // namespace fluxpg::daemon
