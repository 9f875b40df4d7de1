#include "supervisor/core/postgres/disk/dump_keeper.hpp"

#include <algorithm>

namespace fluxpg::supervisor::health {

namespace {

using DumpServer = DumpFacts::Server;
using TaskKind = RunDumpTask::Kind;

// After a start, the node has more urgent work, and a new database is still empty. A repository
// gets the same time for its first backup, or to answer again.
constexpr Duration kCalmBeforeDump = minutes(15);
constexpr Duration kFailedDumpRests = minutes(5);
constexpr Duration kFailedCopyRests = seconds(10);
constexpr int kDumpRestGrowsBy = 4;
constexpr std::chrono::hours kDumpIsLateAfter{12};
constexpr Duration kBackupIsLateAfter = std::chrono::hours(12);
constexpr Duration kDumpsAreVerifiedEvery = std::chrono::hours(24);
constexpr DumpTime kUnwantedDumpsStay = DumpTime{7} * 86400;  // seconds
constexpr std::ptrdiff_t kDumpCopies = 5;  // each takes room, and is read from another node

// Less than may stay, so that a dump is not copied and deleted in turn while the free space wavers.
// Older dumps leave half of it free, because getting rows back and a major upgrade need room, too.
void allot_room(const DumpFacts& facts, DumpPlan& plan) {
  Space space = facts.space;
  if (lacking(space, false) != 0)
    return;
  space.free -= std::min(space.free, full_mark(space.size) / 2);
  plan.spare = spare_for_dumps(space, facts.files.bytes(), facts.wal) / kMb * kMb;
  plan.room = plan.spare / 2;
}

Dumps intact_dumps(const DumpFiles& files) {
  Dumps intact = files.of_grade(DumpGrade::kGood);
  intact.merge(files.of_grade(DumpGrade::kFlawed));
  return intact;
}

bool is_flawed(const DumpFacts& facts, DumpTime time) {
  const auto says_so = [time](const auto& other) { return other.second.flawed.contains(time); };
  return facts.files.grade(time) == DumpGrade::kFlawed ||
         std::ranges::any_of(facts.others, says_so);
}

// A good dump expires only for good ones.
Dumps dumps_to_keep(const DumpFacts& facts, const Dumps& intact, DumpTime now) {
  Dumps good = intact;
  std::erase_if(good, [&facts](const auto& dump) { return is_flawed(facts, dump.first); });
  Dumps kept = worth_keeping(good, now);
  kept.merge(worth_keeping(intact, now));
  return kept;
}

// A disk may hold only one dump. Its last one can then make way for the next, as long as another
// node has a way back that is as good. A node that makes a dump may be about to delete its own.
std::vector<DumpTime> replaceable_dumps(const DumpFacts& facts, DumpTime now) {
  std::vector<DumpTime> replaceable;
  for (const auto& last : last_dumps(facts.files, now)) {
    const auto is_as_good = [&](const auto& dump) {
      return dump.first >= last.first && !is_flawed(facts, dump.first);
    };
    const auto has_way_back = [&](const auto& other) {
      return !other.second.makes && std::ranges::any_of(other.second.dumps, is_as_good);
    };
    if (std::ranges::any_of(facts.others, has_way_back))
      replaceable.push_back(last.first);
  }
  return replaceable;
}

bool has_good_successor(DumpTime time, const DumpFacts& facts, const Dumps& all, DumpTime now) {
  return std::ranges::any_of(all, [&](const auto& dump) {
    return dump.first > time && !is_flawed(facts, dump.first) && !is_dated_ahead(dump.first, now);
  });
}

// A copy displaces only older dumps. Otherwise two would displace each other for ever.
bool copy_fits(DumpTime time, const Dumps& all, const DumpFacts& facts, const DumpPlan& plan,
               DumpTime now) {
  const bool is_history = has_good_successor(time, facts, all, now);
  std::vector<DumpTime> may_go = plan.expendable;
  if (!is_history)
    may_go.insert(may_go.end(), plan.replaceable.begin(), plan.replaceable.end());
  Dumps after = facts.files.whole;
  after[time] = all.at(time);
  for (const DumpTime other : may_go) {
    const bool is_better = is_flawed(facts, time) && facts.files.grade(other) > DumpGrade::kFlawed;
    if (other < time && !is_better)
      after.erase(other);
  }
  return DumpFiles{after}.bytes() <= (is_history ? plan.room : plan.spare);
}

// While dumps are off. If that is because of the backups, a later backup must have taken its place.
bool is_unwanted(DumpTime time, const DumpFacts& facts, DumpTime now) {
  const bool is_replaced = facts.is_wanted == false || time <= facts.backups.newest;
  return is_replaced && now - time > kUnwantedDumpsStay;
}

std::vector<DumpTime> expired_dumps(const DumpFacts& facts, const Dumps& all, bool is_on,
                                    DumpTime now) {
  // A node that clones does not know yet whether dumps are on, and pg_rewind fails if a file
  // vanishes.
  if (facts.server == DumpServer::kDown)
    return {};
  // A node that leaves the copies to others gets no newer dumps, so those of the others must make
  // its old ones expire.
  Dumps safe = intact_dumps(facts.files);
  for (const auto& dump : all) {
    const auto copies = std::ranges::count_if(facts.others, [&dump](const auto& other) {
      return other.second.dumps.contains(dump.first);
    });
    if (copies >= kDumpCopies)
      safe.insert(dump);
  }
  Dumps kept = dumps_to_keep(facts, safe, now);
  kept.merge(facts.files.of_grade(DumpGrade::kUnverified));
  // A damaged file stays for the usual time, because most of it can still be read.
  safe.merge(facts.files.of_grade(DumpGrade::kDamaged));
  kept.merge(worth_keeping(safe, now));
  std::vector<DumpTime> expired;
  for (const auto& [time, size] : facts.files.whole) {
    if (!kept.contains(time) || (!is_on && is_unwanted(time, facts, now)))
      expired.push_back(time);
  }
  if (!is_on && facts.files.unfinished != 0)
    expired.push_back(kUnfinishedDump);
  return expired;
}

}  // namespace

// The age comes from this node's clock, so a report that is never renewed grows old, too.
bool replace_dumps(const BackupsSeen& backups, DumpTime now) {
  const bool is_overdue = seconds(now - backups.newest) > backups.interval + kBackupIsLateAfter;
  const bool is_recent = !is_overdue && !is_dated_ahead(backups.newest, now);
  return backups.are_sound && is_recent;
}

DumpPlan DumpKeeper::look(const Now& now, const DumpFacts& facts) {
  const DumpTime time = dump_time(now.wall);
  Dumps all = intact_dumps(facts.files);
  for (const auto& [node, report] : facts.others)
    all.insert(report.dumps.begin(), report.dumps.end());
  DumpPlan plan;
  plan.is_on = facts.is_wanted.value_or(!replace_dumps(facts.backups, time));
  plan.expired = expired_dumps(facts, all, plan.is_on, time);
  allot_room(facts, plan);
  plan.expendable = expendable_dumps(facts.files, time);
  plan.replaceable = replaceable_dumps(facts, time);
  if (!all.empty())
    plan.newest = oldest_first(all, time).back();

  const bool is_due = all.empty() || is_dated_ahead(plan.newest, time) ||
                      dump_period(plan.newest, every_) < dump_period(time, every_);
  due_.set(plan.is_on && is_due, now.boot);
  std::erase_if(setbacks_, [&](const auto& entry) {
    const DumpTime task = entry.first.second;
    if (task == kUnfinishedDump)
      return !due_.holds();
    const bool has_succeeded =
        entry.second.error.empty() && facts.files.grade(task) == DumpGrade::kGood;
    return has_succeeded || (!all.contains(task) && !facts.files.whole.contains(task));
  });
  const bool is_calm = works_.holds_for(plan.is_on && facts.server != DumpServer::kDown, now.boot,
                                        std::min(every_, kCalmBeforeDump));
  const bool is_able =
      plan.is_on && facts.server >= DumpServer::kStandby && !facts.is_upgraded && !running_;
  plan.report.is_ready = is_able && is_calm && !rests(now, {TaskKind::kMake, kUnfinishedDump});
  if (is_able) {
    plan.task = to_verify(now, facts.files);
    if (!plan.task)
      plan.task = is_due && plan.report.is_ready && has_turn(facts)
                      ? RunDumpTask{TaskKind::kMake}
                      : to_copy(now, facts, all, plan);
    running_ = plan.task;
  }

  if (plan.is_on && facts.server != DumpServer::kDown)
    plan.report.dumps = intact_dumps(facts.files);
  for (const auto& dump : facts.files.of_grade(DumpGrade::kFlawed))
    plan.report.flawed.insert(dump.first);
  plan.report.is_standby = plan.is_on && facts.server == DumpServer::kStandby;
  plan.report.makes = running_ && running_->kind == TaskKind::kMake;
  if (plan.is_on)
    plan.report.trouble = trouble(now, facts, all, plan);
  return plan;
}

void DumpKeeper::ended(const Now& now, const std::string& error) {
  if (!running_)
    return;
  // A success rests, too, in case it has left no dump.
  Setback& setback = setbacks_[{running_->kind, running_->dump}];
  const Duration shortest = running_->kind == TaskKind::kMake ? kFailedDumpRests : kFailedCopyRests;
  setback.error = error;
  setback.rest = std::min(every_, std::max(shortest, kDumpRestGrowsBy * setback.rest));
  setback.until = now.boot + setback.rest;
  running_.reset();
}

bool DumpKeeper::rests(const Now& now, Task task) const {
  const auto setback = setbacks_.find(task);
  return setback != setbacks_.end() && now.boot < setback->second.until;
}

bool DumpKeeper::has_turn(const DumpFacts& facts) const {
  return std::ranges::none_of(facts.others, [&](const auto& entry) {
    const DumpReport& other = entry.second;
    if (other.makes)
      return true;
    if (facts.server == DumpServer::kPrimary)
      return other.is_standby;
    return other.is_standby && other.is_ready && entry.first < self_;
  });
}

// The standbys step in by their ids, so that not all copy at once. The primary has each dump,
// because a cluster shrinks towards it.
bool DumpKeeper::needs_copy(const DumpFacts& facts, DumpTime time) const {
  if (facts.files.whole.contains(time))
    return facts.files.grade(time) == DumpGrade::kDamaged;
  if (facts.server == DumpServer::kPrimary)
    return true;
  const auto keeps_it = [&](const auto& entry) {
    const DumpReport& other = entry.second;
    const bool steps_in = other.is_standby && other.trouble.empty() && entry.first < self_;
    return steps_in || other.dumps.contains(time);
  };
  return std::ranges::count_if(facts.others, keeps_it) < kDumpCopies;
}

// The newest one that is due. A damaged file is read again, too, because the fault may have been
// the reader's.
std::optional<RunDumpTask> DumpKeeper::to_verify(const Now& now, const DumpFiles& files) const {
  std::optional<RunDumpTask> found;
  for (const auto& [time, size] : files.whole) {
    const DumpTime age =
        dump_time(now.wall) - (files.notes.contains(time) ? files.notes.at(time).verified_at : 0);
    const bool is_due = age < 0 || age >= kDumpsAreVerifiedEvery / seconds(1);
    if (is_due && !rests(now, {TaskKind::kVerify, time}))
      found = RunDumpTask{TaskKind::kVerify, time};
  }
  return found;
}

// The newest one that this node lacks.
std::optional<RunDumpTask> DumpKeeper::to_copy(const Now& now, const DumpFacts& facts,
                                               const Dumps& all, const DumpPlan& plan) const {
  std::optional<RunDumpTask> found;
  const DumpTime present = dump_time(now.wall);
  for (const auto& [time, size] : dumps_to_keep(facts, all, present)) {
    const bool is_wanted = needs_copy(facts, time) && !is_dated_ahead(time, present);
    if (is_wanted && !rests(now, {TaskKind::kCopy, time}) &&
        copy_fits(time, all, facts, plan, present))
      found = RunDumpTask{TaskKind::kCopy, time};
  }
  return found;
}

std::string DumpKeeper::trouble(const Now& now, const DumpFacts& facts, const Dumps& all,
                                const DumpPlan& plan) const {
  const auto error_of = [this](TaskKind kind, DumpTime dump) {
    return setbacks_.contains({kind, dump}) ? setbacks_.at({kind, dump}).error : "";
  };
  if (const std::string error = error_of(TaskKind::kMake, kUnfinishedDump); !error.empty())
    return "could not make the nightly dump: " + error;
  if (due_.length(now.boot) >= kDumpIsLateAfter && facts.server == DumpServer::kPrimary)
    return "has waited " + std::to_string(kDumpIsLateAfter.count()) +
           " hours or more for the nightly dump";
  if (facts.files.grade(plan.newest) == DumpGrade::kFlawed)
    return "had trouble with the nightly dump: " + facts.files.notes.at(plan.newest).flaw;
  for (const auto& [time, size] : facts.files.whole) {
    const DumpGrade grade = facts.files.grade(time);
    if (grade == DumpGrade::kDamaged)
      return "has a damaged dump: see `fluxpgctl backup list --dumps`";
    if (grade == DumpGrade::kUnverified && !error_of(TaskKind::kVerify, time).empty())
      return "could not verify a dump: " + error_of(TaskKind::kVerify, time);
  }
  if (all.empty() || !needs_copy(facts, plan.newest))
    return "";
  if (!copy_fits(plan.newest, all, facts, plan, dump_time(now.wall)))
    return "has no room for a copy of the newest dump";
  const std::string error = error_of(TaskKind::kCopy, plan.newest);
  return error.empty() ? "" : "could not copy the newest dump: " + error;
}

}  // namespace fluxpg::supervisor::health
