// Finds this node's damaged pages. It reads all files slowly, and at full speed after a wrong
// checksum here or on another node.
//
// A page may be half written, and after a crash it may wait in memory for its next write. So it
// counts as damaged only if a checkpoint has left it as it was.
#pragma once

#include <map>
#include <memory>

#include "supervisor/daemon/clients/sql_session.hpp"
#include "supervisor/daemon/os/background_task.hpp"
#include "supervisor/daemon/os/volume/page_files.hpp"
#include "supervisor/daemon/probes/probe.hpp"

namespace fluxpg::daemon {

// One pass over all pages of a database, in steps. It is a value, so that each step can run in a
// BackgroundTask.
struct PageWalk {
  Place place = {};  // of the next page; an empty path: the start
  std::shared_ptr<const std::vector<PageFile>> files = {};  // as they were at the first step
  std::uint64_t total = 0;                                  // their size
  bool ended = false;
  std::vector<BadPage> found = {};  // by the last step, at most one in each file

  // Reads about so many bytes. After a failure it stays where it is.
  void step(const std::string& data_dir, std::uint64_t bytes);
};

class PageChecker {
 public:
  explicit PageChecker(const ProbeContext& around) : around_(around) {}
  // Call it once a second. The agent gets a PagesSeen.
  void look();

 private:
  struct Suspect {
    BadPage page;
    std::uint64_t seen_at = 0;  // the position in the WAL
    bool damaged = false;
    std::string table = {};  // empty: not looked up yet
    bool is_index = false;
  };

  TimePoint now() const { return around_.context.now().boot; }
  void read_on();
  void tell_agent() const;
  void load();
  void save();
  void begin_search();
  void walk_slowly();
  void search();
  void suspect(const std::vector<BadPage>& pages);
  void examine_suspects();
  void read_again(std::uint64_t written_up_to);
  void take_again(const std::string& path, const PagesRead& again, std::uint64_t written_up_to);
  void look_up_table(const std::string& path);

  const ProbeContext& around_;
  const Context& context_ = around_.context;
  BackgroundTask reading_{context_.timers};
  BackgroundTask rereading_{context_.timers};
  BackgroundTask saving_{context_.timers};
  SqlSession session_{context_};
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
  bool loaded_ = false, examines_ = false;
};

}  // namespace fluxpg::daemon
