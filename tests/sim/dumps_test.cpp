// Weeks of nightly dumps with random faults. Each node runs the daemon's DumpKeeper, which is not a part of the agent. So these runs
// need no etcd and no gossip, and can take steps of minutes.
#include <gtest/gtest.h>

#include "base/random.hpp"
#include "supervisor/core/postgres/disk/dump_keeper.hpp"

namespace fluxpg::supervisor::health {

namespace {

using std::chrono::days;
using std::chrono::hours;
using Server = DumpFacts::Server;

constexpr Duration kStep = minutes(5);
constexpr Duration kTimeOfCalendar = days(20'000);
constexpr std::uint64_t kVolume = 20'000 * kMb;
constexpr std::uint64_t kUsualData = 5000 * kMb;
constexpr std::uint64_t kUsualDump = 100 * kMb;
constexpr Duration kBackupsEvery = days(1);
constexpr std::ptrdiff_t kPromisedCopies = 5;

// Each lasts for a while on one node.
enum class Ailment : std::uint8_t { kServerDown, kCutOff, kTasksFail, kDumpsLackRows, kDumpsAreLarge, kDiskFills, kClockIsWrong };
constexpr std::uint64_t kAilments = static_cast<std::uint64_t>(Ailment::kClockIsWrong) + 1;

// A wrong variable, or another cluster's backups, look like a refusal. A report that hangs stays as it is.
enum class Repository : std::uint8_t { kRefuses, kWorks, kReportHangs };

// The truth about a dump, which is the same for all its copies.
struct Content {
  std::uint64_t size = 0;
  TimePoint taken;
  std::string flaw;
};

struct Node {
  NodeId id;
  DumpKeeper keeper;
  DumpFiles files = {};
  std::set<DumpTime> rotten = {};  // files that are damaged, whether or not the node knows it
  DumpPlan plan = {};
  std::optional<DumpTime> task = {};
  bool verifies = false;
  TimePoint task_ends = {};
  std::map<Ailment, TimePoint> ails_until = {};
  std::uint64_t data_when_filled = 0;
  Duration error_of_clock = {};
  DumpTime told_of = 0;  // the newest whole dump of the other nodes at its last look
};

class DumpsRun {
 public:
  // A wrong clock gives dumps wrong names, and then no node can tell which one is the newest. So only odd seeds have wrong clocks.
  explicit DumpsRun(std::uint64_t seed) : random_(seed), every_(hours(seed % 3 == 0 ? 6 : 24)), has_wrong_clocks_(seed % 2 == 1) {
    for (std::uint64_t count = 1 + random_.below(9); count > 0; --count) nodes_.push_back(new_node());
  }

  void run_with_faults(Duration time) {
    for (const TimePoint end = now_ + time; now_ < end && !testing::Test::HasFailure();) {
      inject_fault(nodes_[random_.below(nodes_.size())]);
      run_for(random_.below(hours(12)));
    }
    for (Node& node : nodes_) node.ails_until.clear();
    repository_ = Repository::kRefuses;
  }

  void run_for(Duration time) {
    for (const TimePoint end = now_ + time; now_ < end; now_ += kStep) {
      step_backups();
      for (Node& node : nodes_) step(node);
    }
  }

  void run_until_between_dumps() {
    const std::int64_t period = dump_period(dump_time(clocks(primary()).wall), every_);
    while (dump_period(dump_time(clocks(primary()).wall), every_) == period) run_for(kStep);
    run_for(every_ / 2);
  }

  // Each dump that is worth keeping, and of which a good copy is left, has all its copies again.
  void expect_all_copies() const {
    Dumps all;
    Dumps good;
    for (const Node& node : nodes_) {
      all.insert(node.files.whole.begin(), node.files.whole.end());
      for (const auto& [time, size] : node.files.whole) {
        if (has_good_copy(node, time)) good[time] = size;
      }
    }
    // Nobody copies a dump that is dated ahead, or one for which there is no room.
    if (has_wrong_clocks_ || DumpFiles{all}.bytes() > nodes_.front().plan.room) return;
    for (const auto& [time, size] : worth_keeping(good, dump_time(clocks(nodes_.front()).wall)))
      EXPECT_GE(good_copies(time), std::min(std::ssize(nodes_), kPromisedCopies));
  }

  // The primary and enough other nodes have the last dump, and nobody works or warns.
  void expect_rest() {
    const DumpTime newest = primary().plan.newest;
    ASSERT_TRUE(has_good_copy(primary(), newest));
    EXPECT_LT(now_ - contents_.at(newest).taken, every_);
    EXPECT_GE(good_copies(newest), std::min(std::ssize(nodes_), kPromisedCopies));
    for (const Node& node : nodes_) {
      EXPECT_EQ(node.plan.report.trouble, "");
      EXPECT_FALSE(node.task && !node.verifies) << "a node still makes or copies a dump";
    }
  }

  // Nobody dumps, and after a week no dump is left.
  void expect_backups_to_take_over() {
    repository_ = Repository::kWorks;
    run_for(kStep * 5);
    const std::size_t made = contents_.size();
    run_for(days(8));
    EXPECT_EQ(contents_.size(), made);
    for (const Node& node : nodes_) EXPECT_TRUE(node.files.whole.empty() || has_wrong_clocks_);
  }

  std::uint64_t deletions() const { return deletions_; }

 private:
  Node new_node() {
    NodeId id;
    for (std::uint8_t& byte : id.bytes) byte = static_cast<std::uint8_t>(random_.next());
    return {id, DumpKeeper(id, every_)};
  }

  Node& primary() { return nodes_[primary_]; }
  bool ails(const Node& node, Ailment ailment) const { return node.ails_until.contains(ailment) && now_ < node.ails_until.at(ailment); }
  bool hears(const Node& node, const Node& other) const {
    return &node != &other && !ails(node, Ailment::kCutOff) && !ails(other, Ailment::kCutOff);
  }
  Now clocks(const Node& node) const {
    Now now;
    now.boot = now_;
    now.wall += kTimeOfCalendar + now_.time_since_epoch() + (ails(node, Ailment::kClockIsWrong) ? node.error_of_clock : Duration{});
    return now;
  }
  Space space_of(const Node& node) const {
    const std::uint64_t used = (ails(node, Ailment::kDiskFills) ? node.data_when_filled : kUsualData) + node.files.bytes();
    return {kVolume, kVolume - std::min(kVolume, used), 0};
  }
  Server server_of(const Node& node) const {
    if (ails(node, Ailment::kServerDown)) return Server::kDown;
    if (&node == &nodes_[primary_]) return Server::kPrimary;
    return hears(node, nodes_[primary_]) && !ails(nodes_[primary_], Ailment::kServerDown) ? Server::kStandby : Server::kLoneStandby;
  }
  bool has_good_copy(const Node& node, DumpTime time) const {
    return node.files.whole.contains(time) && !node.rotten.contains(time) && contents_.at(time).flaw.empty();
  }

  std::ptrdiff_t good_copies(DumpTime time) const {
    return std::ranges::count_if(nodes_, [&](const Node& node) { return has_good_copy(node, time); });
  }

  void inject_fault(Node& node) {
    switch (random_.below(9)) {
      case 0:  // the host leaves for good, and Flux installs the app on another one
        node = new_node();
        break;
      case 1:  // the daemon restarts
        node.keeper = DumpKeeper(node.id, every_);
        node.task.reset();
        break;
      case 2:
        primary_ = random_.below(nodes_.size());
        break;
      case 3:
        for (const auto& [time, size] : node.files.whole) {
          if (random_.below(3) == 0) node.rotten.insert(time);
        }
        break;
      case 4:
        repository_ = static_cast<Repository>(random_.below(3));
        break;
      default:
        node.data_when_filled = kVolume - random_.below(5000) * kMb;
        node.error_of_clock = (random_.below(2) == 0 ? 1 : -1) * hours(1 << random_.below(14));
        node.ails_until[static_cast<Ailment>(random_.below(has_wrong_clocks_ ? kAilments : kAilments - 1))] =
            now_ + minutes(10 << random_.below(11));
    }
  }

  void step_backups() {
    if (repository_ == Repository::kRefuses) backups_.are_sound = false;
    if (repository_ != Repository::kWorks) return;
    backups_.are_sound = true;
    if (backed_up_ && now_ - *backed_up_ < kBackupsEvery) return;
    backed_up_ = now_;
    backups_.newest = (kTimeOfCalendar + now_.time_since_epoch()) / seconds(1);
  }

  // The invariant: a node's dumps are off only while the repository has a recent backup.
  void check_way_back(const Node& node) const {
    const bool has_backup = repository_ != Repository::kRefuses && backed_up_ && now_ - *backed_up_ < 2 * kBackupsEvery;
    EXPECT_TRUE(node.plan.is_on || has_backup || ails(node, Ailment::kClockIsWrong))
        << "there are neither backups nor dumps, after " << now_.time_since_epoch() / hours(1) << " hours";
  }

  // In the order of the daemon's services.
  void step(Node& node) {
    const Now now = clocks(node);
    if (node.task && now_ >= node.task_ends) node.keeper.ended(now, end_task(node, *std::exchange(node.task, std::nullopt)));
    remove(node, dumps_in_the_way(node.files, space_of(node), dump_time(now.wall)));

    DumpFacts facts{.server = server_of(node), .backups = backups_, .space = space_of(node), .files = node.files, .others = {}};
    node.told_of = 0;
    for (const Node& other : nodes_) {
      if (!hears(node, other)) continue;
      facts.others[other.id] = other.plan.report;
      for (const auto& [time, size] : other.plan.report.dumps) {
        if (contents_.at(time).flaw.empty()) node.told_of = std::max(node.told_of, time);
      }
    }
    node.plan = node.keeper.look(now, facts);
    check_way_back(node);
    remove(node, node.plan.expired);
    if (!node.plan.task) return;
    EXPECT_FALSE(node.task) << "a node begins a task while its last one still runs";
    node.task = node.plan.task->dump;
    node.verifies = node.plan.task->kind == RunDumpTask::Kind::kVerify;
    node.task_ends = now_ + random_.below(3 * kStep);
  }

  // Returns the error, as the program in database/tools/fluxpg/backup/dumps does.
  std::string end_task(Node& node, DumpTime task) {
    const DumpTime time = dump_time(clocks(node).wall);
    if (ails(node, Ailment::kTasksFail)) return "the disk reports an error";
    if (!node.verifies && !node.plan.is_on) return "the dump was deleted meanwhile";
    if (node.verifies) {
      if (!node.files.whole.contains(task)) return "the dump was deleted meanwhile";
      node.files.notes[task] = {time, node.rotten.contains(task), contents_.at(task).flaw};
      return node.rotten.contains(task) ? "the dump is damaged" : "";
    }
    if (task != kUnfinishedDump) {
      const auto serves = [&](const Node& other) {
        return hears(node, other) && other.plan.report.dumps.contains(task) && !other.rotten.contains(task);
      };
      return std::ranges::any_of(nodes_, serves) ? store(node, task, true) : "no node has an intact copy";
    }
    if (server_of(node) < Server::kStandby) return "the stream has ended";
    // Two nodes that end in the same step would give their dumps the same name.
    DumpTime name = time;
    while (contents_.contains(name)) --name;
    const std::uint64_t size = ails(node, Ailment::kDumpsAreLarge) ? (1 + random_.below(13'000)) * kMb : kUsualDump;
    contents_[name] = {size, now_, ails(node, Ailment::kDumpsLackRows) ? "a table may lack rows" : ""};
    const std::string error = store(node, name, false);
    return error.empty() ? contents_.at(name).flaw : error;
  }

  // As files.py does: nothing goes unless the new dump then fits, and no better one, and for a copy no newer one.
  std::string store(Node& node, DumpTime time, bool is_copy) {
    const Content& content = contents_.at(time);
    DumpFiles after = node.files;
    after.whole[time] = content.size;
    std::vector<DumpTime> candidates;
    for (const auto& [other, size] : node.files.of_grade(DumpGrade::kDamaged)) candidates.push_back(other);
    candidates.insert(candidates.end(), node.plan.expendable.begin(), node.plan.expendable.end());
    const auto make_way = [&](const std::vector<DumpTime>& others, std::uint64_t limit) {
      std::vector<DumpTime> gone;
      for (const DumpTime other : others) {
        const bool is_better = !content.flaw.empty() && node.files.grade(other) > DumpGrade::kFlawed;
        if (after.bytes() <= limit || other == time || is_better || (is_copy && other > time)) continue;
        if (after.whole.erase(other) != 0) gone.push_back(other);
      }
      return gone;
    };
    const std::vector<DumpTime> going = make_way(candidates, node.plan.room);
    const std::vector<DumpTime> replaced = make_way(node.plan.replaceable, node.plan.spare);
    if (after.bytes() > node.plan.spare) return "the dump does not fit";
    // These go before the new dump is written, which can still fail.
    for (const DumpTime last : replaced) give_up_last(node, last);
    if (!replaced.empty() && random_.below(4) == 0) return "the node has lost its connection";
    node.files.whole[time] = content.size;
    node.files.notes[time] = {dump_time(clocks(node).wall), false, content.flaw};
    node.rotten.erase(time);
    remove(node, going);
    return "";
  }

  // The invariant: another node has told of a dump that is as good. It may have lost that since.
  void give_up_last(Node& node, DumpTime last) {
    EXPECT_GE(node.told_of, last) << "a node has deleted the only copy of the last dump";
    node.files.whole.erase(last);
    node.files.notes.erase(last);
    node.rotten.erase(last);
  }

  void remove(Node& node, const std::vector<DumpTime>& times) {
    for (const DumpTime time : times) {
      const bool was_good = node.files.grade(time) == DumpGrade::kGood;
      deletions_ += node.files.whole.erase(time);
      node.files.notes.erase(time);
      node.rotten.erase(time);
      if (was_good) check_deletion(node, time);
    }
  }

  // The invariant: a good dump goes only if the node keeps a later good one, if enough other nodes do, or for a later backup. "Good"
  // is what the last verification has found, because no node can know of later damage.
  void check_deletion(const Node& node, DumpTime gone) const {
    const auto has_successor = [&](const Node& holder) {
      return std::ranges::any_of(holder.files.of_grade(DumpGrade::kGood), [&](const auto& dump) {
        return has_wrong_clocks_ || contents_.at(dump.first).taken >= contents_.at(gone).taken;
      });
    };
    const bool has_later_backup = !node.plan.is_on && (has_wrong_clocks_ || backed_up_ >= contents_.at(gone).taken);
    EXPECT_TRUE(has_later_backup || has_successor(node) || std::ranges::count_if(nodes_, has_successor) >= kPromisedCopies)
        << "a node has deleted its last way back, after " << now_.time_since_epoch() / hours(1) << " hours";
  }

  Random random_;
  const Duration every_;
  const bool has_wrong_clocks_;
  TimePoint now_{};
  std::vector<Node> nodes_;
  std::size_t primary_ = 0;
  std::map<DumpTime, Content> contents_;
  Repository repository_ = Repository::kRefuses;
  std::optional<TimePoint> backed_up_;
  BackupsSeen backups_{0, kBackupsEvery, false};
  std::uint64_t deletions_ = 0;
};

TEST(Dumps, SurviveRandomFaults) {
  const char* wanted = std::getenv("FLUXPG_DUMPS_SEEDS");
  for (std::uint64_t seed = 1; seed <= (wanted == nullptr ? 40 : std::stoull(wanted)) && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    DumpsRun run(seed);
    run.run_with_faults(days(20));
    run.run_for(days(2));  // a daily verification, and the longest rest after a failure
    run.run_until_between_dumps();
    run.expect_all_copies();
    run.run_for(days(7));  // a damaged file without a good copy causes a warning until it expires
    run.run_until_between_dumps();
    run.expect_rest();
    EXPECT_GT(run.deletions(), 0U);
    run.expect_backups_to_take_over();
  }
}

}  // namespace

}  // namespace fluxpg::supervisor::health
