// Counts how often this node's clients wait for each server, and for which statements.
#pragma once

#include <deque>
#include <map>

#include "base/time.hpp"
#include "database/router/core/wire.hpp"

namespace fluxpg::router {

struct Trip {
  Bytes reason;  // "code: sentence"
  Bytes database;
  Bytes statement;  // without its values
};

class RoundTrips {
 public:
  static constexpr std::size_t kMostInAMinute = 1000;  // different ones
  static constexpr std::size_t kMostListed = 50;

  void count_local() { ++local_; }
  void count_to_primary(TimePoint now, const Trip& trip, std::uint64_t count = 1);
  std::uint64_t local() const { return local_; }
  std::uint64_t to_primary() const { return to_primary_; }

  // The most frequent ones of the last five minutes. Each line has the count, the reason's code and
  // sentence, the database and the statement, with tabs between them.
  std::string list(TimePoint now, TimePoint since = {}) const;
  // The sum of all counts, also of those that the list has no room for.
  std::uint64_t total(TimePoint now, TimePoint since = {}) const;
  // Begins a new table. With this time as `since`, the two functions above count only what follows.
  void mark(TimePoint now);

 private:
  struct Minute {
    TimePoint began;
    std::map<std::string, std::uint64_t> counts = {};  // by the rest of their line
  };
  // By the rest of their line.
  std::map<Bytes, std::uint64_t> sums(TimePoint now, TimePoint since) const;

  std::deque<Minute> minutes_;
  std::uint64_t local_ = 0;
  std::uint64_t to_primary_ = 0;
};

}  // namespace fluxpg::router
