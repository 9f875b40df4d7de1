// Decides what happens when this node's disk fills. These give way, in this order:
//
// 1. Older dumps, which only take room that the disk can spare (dump_retention.hpp).
// 2. Queries with temporary files, and WAL that slots or the archive hold (room_keeper.hpp).
// 3. The last dump and the data from before an upgrade, if that keeps writes going (way_back.hpp).
// 4. Writes. They are refused, and sessions that still fill the disk are ended.
// 5. The reserve, so that PostgreSQL can run and recover.
//
// room.hpp has the marks. A full primary also hands over to a standby with room (maintenance).
#pragma once

#include <optional>

#include "base/condition_timer.hpp"
#include "supervisor/core/observation/observation.hpp"
#include "supervisor/core/postgres/disk/room.hpp"
#include "supervisor/core/postgres/disk/room_keeper.hpp"
#include "supervisor/core/postgres/disk/way_back.hpp"

namespace fluxpg::supervisor {

class DiskKeeper {
 public:
  // Both must outlive this object.
  DiskKeeper(const ClusterView& view, const SoundCopy& sound)
      : view_(&view), room_(view, sound), ways_back_(view) {}

  struct Situation {
    std::size_t needed_standbys = 0;  // for a commit
    bool is_upgraded = false;         // right now, so that PostgreSQL is down on all nodes
  };
  void take(const Now& now, const Observation& observed, const DiskSeen& seen,
            const Situation& situation, Effects& out);
  void take(const Now& now, const WalHoldersSeen& seen, const record::PatroniCluster& patroni,
            Effects& out);
  void take(const Now& now, const WalFreed& freed) { room_.take(now, freed); }

  // The last measurement, without the dumps that have just been deleted.
  const DiskSeen& seen() const { return seen_; }
  bool needs_sound_copy() const { return room_.needs_sound_copy(); }
  void fill(health::Report& report) const;
  void describe(const AgentConfig& config, NodeStatus& status) const;

 private:
  void delete_dumps_in_the_way(const Now& now, Effects& out);
  void give_up_ways_back(const Now& now, const WayBackFacts& facts, Effects& out);
  void free_room(const Now& now, RoomFacts facts, Effects& out);
  void limit_writes(const Now& now, Effects& out);
  void resize_reserves(const Observation& observed, bool postgres_is_up, Effects& out);

  const ClusterView* view_;
  RoomKeeper room_;
  WayBackKeeper ways_back_;
  DiskSeen seen_;
  std::vector<health::DumpTime> deleted_;  // after that measurement
  health::Budget budget_;
  ConditionTimer within_budget_;
  LimitWrites limits_;
  health::Overdraft overdraft_;
  std::optional<RoomFacts> awaits_holders_;
  bool etcd_reserve_waits_ = false;
  WalHolder users_slot_;  // the application's slot that holds most WAL, while room is short
};

}  // namespace fluxpg::supervisor
