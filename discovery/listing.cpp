#include "discovery/listing.hpp"

#include <algorithm>

#include "base/names.hpp"

namespace fluxpg::discovery {
namespace {

// A host renews its row every hour, and Flux drops a row this long after the last renewal.
constexpr Duration kRowOfDeadHostLasts = minutes(125);

std::string counted(std::uint64_t count, const char* noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

template <class Map, class Age>
typename Map::iterator oldest(Map& map, Age age) {
  return std::min_element(map.begin(), map.end(), [&](const auto& a, const auto& b) {
    return age(a.second) < age(b.second);
  });
}

}  // namespace

const char* to_text(Presence presence) {
  return name_of(presence, {"unknown", "listed", "unlisted"});
}

void Listing::handle(const Now& now, const Answer& answer) {
  if (const auto* bad = std::get_if<Bad>(&answer)) {
    ++faults_[bad->fault];
    last_fault_ = std::string(to_text(bad->fault)) + ": " + bad->detail;
    return;
  }
  const auto& good = std::get<Good>(answer);
  std::set<std::string> rows;
  for (const Row& row : good.rows)
    rows.insert(row.address);

  // A name that does not resolve could mean any address, so absences count only from the next
  // complete answer.
  const bool in_doubt = !unresolved_.empty() || !good.unresolved.empty();
  unresolved_ = good.unresolved;
  // Marks the start before counting this answer, so that it already counts against addresses that
  // it lacks.
  if (!has_good_answer() || !is_fresh(now, last_good_) || in_doubt)
    heard_since_ = Mark{now.boot, good_answers_, points_};
  points_ += is_partial_list(now, rows) ? 1U : 2U;
  ++good_answers_;
  last_good_ = now.boot;
  last_fault_.clear();
  const Mark mark{now.boot, good_answers_, points_};
  unreadable_[good.unreadable] = mark;
  for (const Row& row : good.rows) {
    Address& known = addresses_[row.address];
    known.last_seen = mark;
    known.named = true;
    known.unreadable_beside = good.unreadable;
    known.running_since = std::max(known.running_since, row.running_since);
  }
  for (auto& [address, known] : addresses_) {
    if (rows.count(address) > 0) {
      known.absent_since.reset();
    } else if (!known.absent_since) {
      known.absent_since = now.boot;
      known.absent_from = good.backend;
      known.confirmed = false;
    } else if (!known.confirmed && good.backend != known.absent_from) {
      known.confirmed = true;
      if (now.boot - *known.absent_since < config_.absence_window)
        known.absent_since = now.boot;
    }
  }
  backends_[good.backend] = Backend{mark, std::move(rows)};

  forget_old(now);
  const std::set<std::string> current = listed(now);
  for (auto& [address, known] : addresses_) {
    if (current.count(address) == 0) {
      known.listed_since.reset();
    } else if (!known.listed_since) {
      known.listed_since = now.boot;
    }
  }
}

void Listing::expect(const Now& now, const std::string& address) {
  if (addresses_.count(address) == 0)
    addresses_[address].last_seen = Mark{now.boot, good_answers_, points_};
}

bool Listing::is_partial_list(const Now& now, const std::set<std::string>& rows) const {
  const std::set<std::string> recent = listed_within(now, config_.fresh);
  const auto missing = std::count_if(recent.begin(), recent.end(), [&](const std::string& address) {
    return rows.count(address) == 0;
  });
  return static_cast<std::size_t>(missing) * 2 > recent.size();
}

void Listing::forget_old(const Now& now) {
  for (auto& [name, backend] : backends_) {
    if (!is_fresh(now, backend.last_answer.at))
      backend.rows.clear();
  }
  const auto answered = [](const Backend& backend) { return backend.last_answer.answers; };
  for (auto it = oldest(backends_, answered); it != backends_.end();
       it = oldest(backends_, answered)) {
    if (backends_.size() <= config_.max_backends &&
        now.boot - it->second.last_answer.at <= config_.memory)
      break;
    backends_.erase(it);
  }
  // A forgotten address is treated like one that was never known. Remember when the last such
  // address was listed.
  const auto seen = [](const Address& address) { return address.last_seen.answers; };
  for (auto it = oldest(addresses_, seen); it != addresses_.end(); it = oldest(addresses_, seen)) {
    if (addresses_.size() <= config_.max_addresses &&
        now.boot - it->second.last_seen.at <= config_.memory)
      break;
    if (it->second.last_seen.answers > forgotten_.last_seen.answers)
      forgotten_ = it->second;
    addresses_.erase(it);
  }
}

std::size_t Listing::listed_by(const Now& now, const std::string& address) const {
  const auto names_it = [&](const auto& entry) {
    return is_fresh(now, entry.second.last_answer.at) && entry.second.rows.count(address) != 0;
  };
  return static_cast<std::size_t>(std::count_if(backends_.begin(), backends_.end(), names_it));
}

const Listing::Address& Listing::known_of(const std::string& address) const {
  const auto known = addresses_.find(address);
  return known == addresses_.end() ? forgotten_ : known->second;
}

std::optional<Listing::Mark> Listing::perhaps_listed(const Address& known) const {
  const Mark named = std::ranges::max(heard_since_, known.last_seen, {}, &Mark::answers);
  if (last_good_ - named.at > kRowOfDeadHostLasts)
    return std::nullopt;
  Mark latest = named;
  for (const auto& [rows, answer] : unreadable_) {
    if (rows > known.unreadable_beside && answer.answers > latest.answers)
      latest = answer;
  }
  return latest.answers > named.answers ? std::optional(latest) : std::nullopt;
}

TimePoint Listing::perhaps_listed_at(const std::string& address) const {
  return perhaps_listed(known_of(address)).value_or(Mark{}).at;
}

Listing::Absence Listing::absence(const Now& now, const std::string& address,
                                  Duration window) const {
  const Address& address_known = known_of(address);
  const bool before_silence = address_known.last_seen.answers <= heard_since_.answers;
  Mark named = before_silence ? heard_since_ : address_known.last_seen;
  Absence result;
  result.since = before_silence ? heard_since_.at : address_known.absent_since.value_or(last_good_);
  if (const auto perhaps = perhaps_listed(address_known)) {
    named = *perhaps;
    result.since = std::max(result.since, perhaps->at);
    result.is_delayed = true;
  }
  result.answers = good_answers_ - named.answers;
  result.points = points_ - named.points;
  // All answers since then lacked the address, so each backend that answered since then confirms
  // it.
  const auto witness = [&](const auto& entry) {
    return entry.second.last_answer.answers > named.answers;
  };
  result.backends =
      static_cast<std::size_t>(std::count_if(backends_.begin(), backends_.end(), witness));
  const auto heard = [&](const auto& entry) { return is_fresh(now, entry.second.last_answer.at); };
  result.backends_needed =
      std::min<std::ptrdiff_t>(2, std::count_if(backends_.begin(), backends_.end(), heard)) == 2
          ? 2
          : 1;
  // Counted up to the latest valid answer. After that, nothing is known.
  const bool long_enough = last_good_ - result.since >= window;
  result.enough = long_enough && result.points >= 2 * config_.min_absences &&
                  result.backends >= result.backends_needed;
  return result;
}

Presence Listing::presence(const Now& now, const std::string& address, Duration window) const {
  if (!has_good_answer() || !is_fresh(now, last_good_))
    return Presence::kUnknown;
  // An older answer of one backend does not outweigh a complete absence.
  if (absence(now, address, window).enough)
    return Presence::kUnlisted;
  return listed_by(now, address) > 0 ? Presence::kListed : Presence::kUnknown;
}

std::optional<TimePoint> Listing::absent_since(const Now& now, const std::string& address) const {
  if (!has_good_answer() || presence(now, address) == Presence::kListed)
    return std::nullopt;
  return absence(now, address, config_.absence_window).since;
}

std::optional<TimePoint> Listing::listed_since(const std::string& address) const {
  const auto known = addresses_.find(address);
  return known == addresses_.end() ? std::nullopt : known->second.listed_since;
}

std::optional<WallPoint> Listing::running_since(const std::string& address) const {
  const auto known = addresses_.find(address);
  return known == addresses_.end() ? std::nullopt : known->second.running_since;
}

std::string Listing::describe(const Now& now, const std::string& address, Duration window) const {
  const std::string fault = last_fault_.empty() ? "" : " (" + last_fault_ + ")";
  if (!has_good_answer())
    return "unknown: no good answer yet" + fault;
  if (!is_fresh(now, last_good_))
    return "unknown: the last good answer is " + whole_seconds(now.boot - last_good_) + " old" +
           fault;
  const Absence seen = absence(now, address, window);
  if (config_.from_nodes) {
    if (listed_by(now, address) > 0)
      return "listed in NODES";
    if (!unresolved_.empty())
      return "perhaps listed in NODES, where " + unresolved_.front() + " does not resolve";
    return "missing in NODES for " + whole_seconds(now.boot - seen.since);
  }
  if (const std::size_t count = listed_by(now, address);
      count > 0 && seen.answers < config_.min_absences) {
    const auto since = listed_since(address);
    return "listed by " + counted(count, "backend") + " for " +
           whole_seconds(now.boot - since.value_or(now.boot));
  }
  if (seen.is_delayed && !seen.enough)
    return "perhaps listed, because the Flux API has a row without a valid address";
  std::string text = "missing in " + counted(seen.answers, "answer") + " of " +
                     counted(seen.backends, "backend") + " for " +
                     whole_seconds(now.boot - seen.since);
  if (seen.enough)
    return text;
  text += "; counts as unlisted after " + whole_seconds(window) + " and " +
          counted(config_.min_absences, "answer") + " of " +
          counted(seen.backends_needed, "backend");
  if (seen.points < 2 * seen.answers)
    text += "; an answer that lacks more than half of the list counts half";
  return text;
}

std::set<std::string> Listing::listed(const Now& now) const {
  std::set<std::string> result;
  for (const auto& [name, backend] : backends_) {
    if (is_fresh(now, backend.last_answer.at))
      result.insert(backend.rows.begin(), backend.rows.end());
  }
  return result;
}

std::set<std::string> Listing::listed_within(const Now& now, Duration age) const {
  std::set<std::string> result;
  for (const auto& [address, known] : addresses_) {
    if (known.named && now.boot - known.last_seen.at <= age)
      result.insert(address);
  }
  return result;
}

}  // namespace fluxpg::discovery
