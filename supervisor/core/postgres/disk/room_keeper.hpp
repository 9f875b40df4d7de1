// Decides what frees room on PostgreSQL's volume: the end of a query, a checkpoint, or discarding
// WAL.
//
// WAL is discarded only beside a sound copy, or if a write would otherwise be refused. One holder
// loses its WAL at a time, and the next step needs a measurement that began after the last one has
// ended.
#pragma once

#include <deque>
#include <map>
#include <optional>

#include "supervisor/core/postgres/repair/sound_copy.hpp"

namespace fluxpg::supervisor {

// One measurement and its budget, while PostgreSQL runs. Sizes are in bytes.
struct RoomFacts {
  TimePoint began;
  std::uint64_t wal = 0;
  std::uint64_t wal_budget = 0;
  std::uint64_t shortfall = 0;  // not 0: writes are about to be refused, unless so much is freed
  std::map<int, std::uint64_t> temporary;  // the files of queries, by process
  std::vector<WalHolder> holders;          // measured only while WAL is over its budget
  std::size_t needed = 0;                  // so many standbys must confirm a commit
  // So much WAL must go for writes to go on, if all else that is no data has gone.
  std::uint64_t lacks = 0;
};

class RoomKeeper {
 public:
  // Both must outlive this object.
  RoomKeeper(const ClusterView& view, const SoundCopy& sound) : view_(&view), sound_(&sound) {}

  void take(const Now& now, const RoomFacts& seen, Effects& out);
  void take(const Now& now, const WalFreed&) { measured_from_ = now.boot; }
  bool needs_sound_copy() const { return needs_sound_copy_; }

 private:
  struct EndedQuery {
    TimePoint first, last;  // when it was told
  };
  struct Peak {
    std::uint64_t bytes = 0;
    TimePoint at{};
  };
  // Returns the bytes of temporary files that are gone, but whose space may not be free yet.
  std::uint64_t deleted_lately(const Now& now, const RoomFacts& seen);
  // Returns the bytes that queries are about to free.
  std::uint64_t end_queries(const Now& now, const RoomFacts& seen, Effects& out);
  std::optional<FreeWal> discard(const RoomFacts& seen, bool last_resort, Effects& out);
  bool checkpoint_frees_wal(const Now& now, const RoomFacts& seen);
  bool grants_checkpoint(const Now& now, const RoomFacts& seen);

  const ClusterView* view_;
  const SoundCopy* sound_;
  std::map<int, EndedQuery> ended_;  // by process
  TimePoint measured_from_{};        // kNever: a step runs
  bool was_short_ = false;           // at the last measurement, even without the temporary files
  Peak temporary_peak_;              // of all temporary files, in the present shortage
  bool needs_sound_copy_ = false;
  std::uint64_t wal_at_checkpoint_ = 0;
  TimePoint checkpoint_again_at_{};
  std::deque<TimePoint> granted_;    // the recent checkpoints for standbys
  std::uint64_t granted_up_to_ = 0;  // the position before the last of them
};

}  // namespace fluxpg::supervisor
