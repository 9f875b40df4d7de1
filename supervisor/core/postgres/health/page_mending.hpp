// Decides what mends this node's damaged pages. What PostgreSQL can make again is mended in place:
// a map here, and an index on the primary, from which every node gets a new file through the WAL.
// Only if that does not help, or for a table, the node reports damage that needs a new copy.
#pragma once

#include <map>
#include <set>
#include <string>

#include "base/condition_timer.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/view/cluster_view.hpp"

namespace fluxpg::supervisor {

class PageMending {
 public:
  // `view` must outlive this object.
  explicit PageMending(const ClusterView& view) : view_(&view) {}

  void take(TimePoint now, const PagesSeen& seen, Effects& out);
  void take(const IndexRebuildEnded&) { rebuilds_ = false; }
  // Rebuilds the indexes in which any node has found a damaged page, one at a time.
  void tick(Effects& out);
  void fill(health::Report& report) const;

 private:
  struct Mending {
    ConditionTimer stands;  // nobody is at work on it
    bool is_in_vain = false;
  };

  bool may_be_mended(TimePoint now, const PagesSeen::Damage& damage, Effects& out);

  const ClusterView* view_;
  PagesSeen seen_;
  std::map<std::string, Mending> mendings_;  // by file
  std::uint64_t damage_id_ = 0;
  bool rebuilds_ = false;
  std::set<std::string> tried_;  // the files of indexes that are still asked for
};

}  // namespace fluxpg::supervisor
