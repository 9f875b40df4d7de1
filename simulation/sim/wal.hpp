// PostgreSQL's write-ahead log, reduced to what decides whether two copies agree.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace fluxpg::simulation {

// Each record is one commit or one promotion. Only the promotions are stored, so a long log costs
// no more than a short one.
class Wal {
 public:
  std::size_t end() const { return end_; }
  // Of the last record.
  std::uint32_t timeline() const { return reigns_.empty() ? 0 : reigns_.back().timeline; }

  // The reign of the last record, and how many records that reign has before it.
  std::pair<std::uint32_t, std::size_t> last() const {
    return {reigns_.back().id, end_ - 1 - reigns_.back().begin};
  }
  // True if a timeline after `timeline` has skipped more than so many numbers.
  bool skips_after(std::uint32_t timeline, std::uint32_t numbers) const {
    const auto skips = [&](const Reign& a, const Reign& b) {
      return b.timeline > timeline && b.timeline > a.timeline + numbers;
    };
    return std::ranges::adjacent_find(reigns_, skips) != reigns_.end();
  }

  void commit() { ++end_; }
  // `reign` is never used twice. PostgreSQL has no such number: it cannot tell two timelines with
  // one number apart.
  void promote(std::uint32_t reign, std::uint32_t timeline) {
    reigns_.push_back({reign, timeline, end_++});
  }
  void truncate(std::size_t end) {
    end_ = std::min(end_, end);
    while (!reigns_.empty() && reigns_.back().begin >= end_)
      reigns_.pop_back();
  }
  void copy(const Wal& source, std::size_t end) {
    *this = source;
    truncate(end);
  }

  // The number of records at the beginning that both logs have.
  std::size_t common(const Wal& other) const {
    std::size_t same = 0;
    while (same < reigns_.size() && same < other.reigns_.size() &&
           reigns_[same].id == other.reigns_[same].id)
      ++same;
    return std::min(end_before(same), other.end_before(same));
  }
  bool contains(const Wal& other) const { return common(other) == other.end_; }

 private:
  struct Reign {
    std::uint32_t id;
    std::uint32_t timeline;
    std::size_t begin;
  };
  std::size_t end_before(std::size_t reign) const {
    return reign < reigns_.size() ? reigns_[reign].begin : end_;
  }

  std::vector<Reign> reigns_;
  std::size_t end_ = 0;
};

}  // namespace fluxpg::simulation
