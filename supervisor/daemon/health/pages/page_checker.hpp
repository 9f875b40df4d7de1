// Finds this node's damaged pages. It reads all files slowly, and at full speed after a wrong
// checksum here or on another node.
//
// A page may be half written, and after a crash it may wait in memory for its next write. So it
// counts as damaged only if a checkpoint has left it as it was. What PostgreSQL can rebuild is then
// mended in place: a map here, and an index on the primary. Only if that does not help, or for a
// table, the node reports damage that needs a new copy.
#pragma once

#include <map>

#include "base/condition_timer.hpp"
#include "supervisor/core/interface/vitals_report.hpp"
#include "supervisor/daemon/health/pages/page_walk.hpp"
#include "supervisor/daemon/os/background_task.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/sql_session.hpp"

namespace fluxpg::daemon::health {

using supervisor::health::Report;

class PageChecker {
 public:
  explicit PageChecker(const Surroundings& around);
  // Call it once a second.
  void look();
  void fill(Report& report) const;

 private:
  struct Suspect {
    BadPage page;
    std::uint64_t seen_at = 0;  // the position in the WAL
    bool damaged = false;
    std::string table = {};           // empty: not looked up yet
    bool cleared = false;             // a map, whose bad pages were overwritten
    bool awaits_rebuild = false;      // an index
    ConditionTimer not_rebuilt = {};  // the primary is not at work on any index
  };

  TimePoint now() const { return around_.context.now().boot; }
  void load();
  void save();
  void begin_search();
  void walk_slowly();
  void search();
  void suspect(const std::vector<BadPage>& pages);
  void examine_suspects();
  void read_again(std::uint64_t written_up_to);
  void judge_damage();
  void look_up_table(const std::string& path);

  const Surroundings& around_;
  BackgroundTask reading_, rereading_, saving_;
  SqlSession session_;
  std::optional<SqlSession> of_table_;
  PageWalk slow_;
  double credit_ = 0;  // bytes that the slow walk may read
  TimePoint walked_at_{}, save_at_{};
  std::optional<PageWalk> search_;
  std::vector<std::uint64_t> searches_for_, searched_for_;  // the damage of any node
  // Sample::checksum_failed, when the last search began and ended.
  std::string failure_, handled_failure_;
  TimePoint search_began_{}, search_again_at_{};
  std::map<std::string, Suspect> suspects_;  // by file
  std::uint64_t damage_id_ = 0;
  std::string intact_backup_;
  bool loaded_ = false, examines_ = false;
};

}  // namespace fluxpg::daemon::health
