#include "supervisor/daemon/output/alerts/alerter.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/search.hpp"
#include "supervisor/daemon/os/plain_text.hpp"

namespace fluxpg::daemon::alerts {

using supervisor::NodeStatus;

namespace {

constexpr Duration kListenFirst = seconds(10);  // after a start, to hear what the others have told
constexpr Duration kHealthyFor = seconds(10);   // before the all-clear
// Before half of one; mostly the whole one comes first.
constexpr Duration kBetterFor = seconds(45);
constexpr Duration kNextProblem = minutes(5);    // after the last message
constexpr Duration kNextFailover = seconds(10);  // likewise, if there are many
constexpr Duration kRecent = minutes(60);
constexpr Duration kLongestWait = minutes(30);
// Well below kRecent, or the nodes would remind each other for ever.
constexpr Duration kRepeatFailover = minutes(15);
constexpr Duration kFirstRetry = seconds(10);
constexpr std::size_t kFreeMessages = 3;
constexpr std::size_t kRemembered = 64;  // problems, and failovers
// At least so long, a daemon waits for its first health.
constexpr Duration kFirstStart = seconds(60);
// A node that does not hear this one never backs it.
constexpr Duration kWaitForBackers = seconds(20);
// JSON in ASCII can triple a text, and all must fit into one bulletin.
constexpr std::size_t kPostedProblems = 10;
constexpr std::size_t kPostedBytes = 400;

// Each recent message beyond the first few doubles the wait. That ends a storm, and never delays
// worse news.
Duration damped(Duration wait, std::size_t recent) {
  for (; recent > kFreeMessages && wait < kLongestWait; --recent)
    wait *= 2;
  return std::min(wait, kLongestWait);
}

}  // namespace

Alerter::Alerter(TimePoint now, Duration after)
    : started_(now), after_(after), reached_{now, now, now, now} {}

void Alerter::learn(TimePoint now, const Notice& other) {
  if (other.told.serial > own_.told.serial)
    recent_.push_back(now);
  // What the other side of a partition has told was true until now.
  if (later(own_.told, other.told) != own_.told)
    std::fill_n(reached_.begin(), static_cast<int>(other.told.gravity) + 1, now);
  own_.told = later(own_.told, other.told);
  for (const std::string& id : other.failovers) {
    if (told_failovers_.try_emplace(id, now).second && own_.failovers.size() < kRemembered)
      own_.failovers.insert(id);
  }
}

void Alerter::failed_over(const timeline::Event& failover) {
  if (std::ranges::count(untold_, failover.key, &timeline::Event::key) != 0)
    return;
  if (untold_.size() == kRemembered)
    untold_.erase(untold_.begin());
  untold_.push_back(failover);
}

void Alerter::forget(TimePoint now) {
  std::erase_if(untold_, [this](const timeline::Event& failover) {
    return told_failovers_.contains(events::digest(failover.key));
  });
  std::erase_if(own_.failovers, [&](const std::string& id) {
    return now - told_failovers_.at(id) > kRepeatFailover;
  });
  std::erase_if(told_failovers_, [now](const auto& entry) { return now - entry.second > kRecent; });
  std::erase_if(recent_, [now](TimePoint at) { return now - at > kRecent; });
  // A later trouble has the same id if no message got through, and it deserves new attempts.
  std::erase_if(attempts_,
                [now](const auto& entry) { return now - entry.second.due > minutes(1); });
}

void Alerter::look_at_own_troubles(TimePoint now, const NodeStatus& status) {
  own_.name = status.self_name;
  own_.gravity = events::gravity_of(status);
  own_.commits = own_.gravity < Gravity::kUnwritable && status.writable.value_or(false);
  // The time that the start took must not count for the next trouble.
  if (own_.gravity == Gravity::kHealthy && !was_healthy_) {
    was_healthy_ = true;
    troubles_ = events::Lasting();
  }

  std::vector<std::string> ids;
  for (const supervisor::Problem& problem : status.problems)
    ids.push_back(events::fingerprint(problem));
  std::set<std::string> holding(ids.begin(), ids.end());
  if (own_.gravity >= Gravity::kUnwritable)
    holding.insert("unwritable");
  if (own_.gravity == Gravity::kMajorityLost)
    holding.insert("lost");
  troubles_.take(now, holding, was_healthy_ ? after_ : std::max(after_, kFirstStart));

  // A problem keeps its first text, or each second would bring a new bulletin.
  const auto before = std::exchange(own_.problems, {});
  own_.codes.clear();
  for (std::size_t i = 0; i < ids.size() && own_.problems.size() < kPostedProblems; ++i) {
    if (!troubles_.lasts(ids[i]))
      continue;
    own_.codes.insert(status.problems[i].code.text());
    own_.problems.emplace(ids[i], before.contains(ids[i])
                                      ? before.at(ids[i])
                                      : plain_text(with_code(status.problems[i]), kPostedBytes));
  }
  own_.lasting = own_.problems.empty() ? Gravity::kHealthy : Gravity::kDegraded;
  if (troubles_.lasts("unwritable") && holding.contains("unwritable"))
    own_.lasting = Gravity::kUnwritable;
  if (troubles_.lasts("lost") && holding.contains("lost"))
    own_.lasting = Gravity::kMajorityLost;
}

void Alerter::weigh(TimePoint now, const NodeStatus& status, const std::vector<Notice>& others) {
  // While one node sees commits, the others only have a bad view.
  const Gravity at_most = own_.commits || std::ranges::any_of(others, &Notice::commits)
                              ? Gravity::kDegraded
                              : Gravity::kMajorityLost;
  const auto worst = [&](Gravity Notice::*field) {
    Gravity found = own_.*field;
    for (const Notice& other : others)
      found = std::max(found, other.*field);
    return found;
  };
  own_.heard = std::min(worst(&Notice::gravity), at_most);
  lasting_ = std::min(worst(&Notice::lasting), at_most);
  // A node that knows no voters cannot say that anything is better.
  const Gravity reached = status.voters == 0 ? Gravity::kMajorityLost : worst(&Notice::heard);
  std::fill_n(reached_.begin(), static_cast<int>(reached) + 1, now);
}

std::optional<Gravity> Alerter::news(TimePoint now, const std::vector<Notice>& others) const {
  const Told& told = own_.told;
  const auto below_for = [&](Gravity gravity) {
    return now - reached_.at(static_cast<std::size_t>(gravity));
  };
  if (own_.heard < told.gravity) {
    const bool healthy = own_.heard == Gravity::kHealthy;
    const bool steady = below_for(healthy ? Gravity::kDegraded : told.gravity) >=
                        damped(healthy ? kHealthyFor : kBetterFor, recent_.size());
    return steady ? std::optional(own_.heard) : std::nullopt;
  }
  if (lasting_ != own_.heard)
    return std::nullopt;  // something graver has begun, and one message will tell both
  if (lasting_ > told.gravity)
    return lasting_;
  const auto has_untold = [&told](const Notice& notice) {
    return std::ranges::any_of(notice.problems, [&told](const auto& problem) {
      return !told.problems.contains(problem.first);
    });
  };
  const bool rested =
      recent_.empty() || now - recent_.back() >= damped(kNextProblem, recent_.size());
  // Without a majority, all other problems follow from that one.
  const bool takes_more = lasting_ == Gravity::kDegraded || lasting_ == Gravity::kUnwritable;
  const bool more =
      takes_more && rested && (has_untold(own_) || std::ranges::any_of(others, has_untold));
  return more ? std::optional(lasting_) : std::nullopt;
}

std::vector<Alerter::Due> Alerter::due(TimePoint now, const NodeStatus& status,
                                       const std::vector<Notice>& others) const {
  std::vector<Due> all;
  const auto is_too_close = [&](const auto& entry) {
    return now - entry.second < damped(kNextFailover, told_failovers_.size());
  };
  if (!untold_.empty() && std::ranges::none_of(told_failovers_, is_too_close)) {
    all.push_back({failover_message(untold_, status), {}});
    for (const timeline::Event& failover : untold_)
      all.back().effect.failovers.insert(events::digest(failover.key));
  }
  const auto gravity = news(now, others);
  if (!gravity)
    return all;
  all.push_back({health_message(own_.told, *gravity, status, others), {}});
  Told& told = all.back().effect.told;
  told = {own_.told.serial + 1, *gravity, {}};
  const auto remember = [&told](const std::string& id) {
    if (told.gravity != Gravity::kHealthy && told.problems.size() < kRemembered)
      told.problems.insert(id);
  };
  for (const supervisor::Problem& problem : status.problems)
    remember(events::fingerprint(problem));
  for (const Notice& other : others) {
    for (const auto& [id, problem] : other.problems)
      remember(id);
  }
  for (const std::string& id : own_.told.problems)
    remember(id);
  return all;
}

// One node at a time sends, among those that hear each other. Each node backs the one that sends,
// or else the first one that wants to. A node sends when all that it hears back it.
bool Alerter::is_elected(TimePoint now, const std::vector<Notice>& others) {
  const auto rank = [](const Notice& notice) {
    return std::tuple(!notice.sends, !notice.wants, std::string_view(notice.name));
  };
  const Notice* first = &own_;
  for (const Notice& other : others) {
    if (rank(other) < rank(*first))
      first = &other;
  }
  own_.backs = first->wants || first->sends ? first->name : "";
  if (first != &own_ || !own_.wants || own_.sends) {
    first_since_.reset();
    return false;
  }
  if (!first_since_)
    first_since_ = now;
  return now - *first_since_ >= kWaitForBackers ||
         std::ranges::all_of(others,
                             [this](const Notice& other) { return other.backs == own_.name; });
}

std::optional<Message> Alerter::look(TimePoint now, const NodeStatus& status,
                                     const std::vector<Notice>& others) {
  for (const Notice& other : others)
    learn(now, other);
  forget(now);
  look_at_own_troubles(now, status);
  weigh(now, status, others);
  const std::vector<Due> all = due(now, status, others);
  for (const Due& one : all)
    attempts_[one.message.id].due = now;
  const Due* next =
      find_where(all, [&](const Due& one) { return attempts_[one.message.id].next <= now; });
  own_.limited = now < limited_until_;
  own_.wants = next != nullptr && now - started_ >= kListenFirst && !own_.limited &&
               std::ranges::none_of(others, &Notice::limited);
  if (!is_elected(now, others) || next == nullptr)
    return std::nullopt;
  own_.sends = true;
  sending_ = *next;
  return next->message;
}

bool Alerter::sent(TimePoint now, const Delivery& delivery) {
  const Due done = *std::exchange(sending_, std::nullopt);
  own_.sends = own_.wants = false;
  if (delivery.error.empty()) {
    learn(now, done.effect);
    return true;
  }
  // While this node waits, another one tries.
  limited_until_ = now + delivery.pause;
  own_.limited = now < limited_until_;
  Attempts& attempts = attempts_[done.message.id];
  attempts.next = limited_until_ + kFirstRetry * (1 << attempts.made);
  if (++attempts.made < kAttempts)
    return true;
  attempts.next = kNever;
  return false;
}

}  // namespace fluxpg::daemon::alerts
