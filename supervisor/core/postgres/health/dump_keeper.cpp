#include "supervisor/core/postgres/health/dump_keeper.hpp"

#include <algorithm>

#include "base/guard.hpp"

namespace fluxpg::runtime::vitals {

namespace {

using DumpServer = DumpFacts::Server;

// After a start, the node has more urgent work, and a new database is still empty.
constexpr Duration kCalmBeforeDump = minutes(15);
constexpr Duration kFailedDumpRests = minutes(5);
constexpr Duration kFailedCopyRests = seconds(10);
constexpr int kDumpRestGrowsBy = 4;
constexpr std::chrono::hours kDumpIsLateAfter{12};
constexpr DumpTime kUnwantedDumpsStay = DumpTime{7} * 86400;  // seconds
constexpr std::ptrdiff_t kDumpCopies = 5;                     // each takes room, and is read from another node

// Less than may stay, so that a dump is not copied and deleted in turn while the free space wavers.
std::uint64_t room_for_new_dump(const DumpFacts& facts) {
  Space space = facts.space;
  space.free -= std::min(space.free, full_mark(space.size) / 2);
  return room_for_dumps(space, facts.shelf.bytes()) / kMb * kMb;
}

// A copy displaces only older dumps. Otherwise two would displace each other for ever.
bool copy_fits(DumpTime time, std::uint64_t size, const Dumps& own, const DumpPlan& plan) {
  std::uint64_t needed = size + DumpShelf{own}.bytes();
  for (const DumpTime other : plan.expendable) {
    if (other < time) needed -= own.at(other);
  }
  return needed <= plan.room;
}

std::vector<DumpTime> expired_dumps(const DumpFacts& facts, const Dumps& all, DumpTime now) {
  // A node that clones does not know yet whether dumps are on, and pg_rewind fails if a file vanishes.
  if (facts.server == DumpServer::kDown && holds(Guard::kDumpsExpireBesideServer)) return {};
  // A node that leaves the copies to others gets no newer dumps, so those of the others must make its old ones expire.
  Dumps safe = facts.shelf.whole;
  for (const auto& dump : all) {
    const auto copies = std::ranges::count_if(facts.others, [&dump](const auto& other) { return other.second.dumps.contains(dump.first); });
    if (copies >= kDumpCopies || !holds(Guard::kOldDumpsAwaitCopies)) safe.insert(dump);
  }
  const Dumps kept = worth_keeping(safe, now);
  std::vector<DumpTime> expired;
  for (const auto& [time, size] : facts.shelf.whole) {
    if (!kept.contains(time) || (!facts.is_on && now - time > kUnwantedDumpsStay)) expired.push_back(time);
  }
  if (!facts.is_on && facts.shelf.unfinished != 0) expired.push_back(kUnfinishedDump);
  return expired;
}

}  // namespace

DumpPlan DumpKeeper::look(const Now& now, const DumpFacts& facts) {
  const DumpTime time = dump_time(now.wall);
  Dumps all = facts.shelf.whole;
  for (const auto& [node, report] : facts.others) all.insert(report.dumps.begin(), report.dumps.end());
  DumpPlan plan;
  plan.expired = expired_dumps(facts, all, time);
  plan.room = room_for_new_dump(facts);
  plan.expendable = expendable_dumps(facts.shelf.whole, time);
  if (!all.empty()) plan.newest = oldest_first(all, time).back();

  const bool is_due = all.empty() || is_dated_ahead(plan.newest, time) || dump_period(plan.newest, every_) < dump_period(time, every_);
  due_.set(facts.is_on && is_due, now.boot);
  if (!fresh_error_.empty() && !is_due && facts.shelf.whole.contains(plan.newest)) flaw_ = Flaw{plan.newest, fresh_error_};
  fresh_error_.clear();
  std::erase_if(setbacks_, [&](const auto& entry) { return entry.first == kUnfinishedDump ? !is_due : !all.contains(entry.first); });
  const bool is_calm = works_.holds_for(facts.server != DumpServer::kDown, now.boot, std::min(every_, kCalmBeforeDump));
  const bool is_able = facts.is_on && facts.server >= DumpServer::kStandby && !facts.is_upgraded && !running_;
  plan.report.is_ready = is_able && is_calm && !rests(now, kUnfinishedDump);
  if (is_able) {
    plan.task = is_due && plan.report.is_ready && has_turn(facts) ? kUnfinishedDump : to_copy(now, facts, all, plan);
    running_ = plan.task;
  }

  if (facts.server != DumpServer::kDown) plan.report.dumps = facts.shelf.whole;
  plan.report.is_standby = facts.is_on && facts.server == DumpServer::kStandby;
  plan.report.makes = running_ == kUnfinishedDump;
  if (facts.is_on) plan.report.trouble = trouble(now, facts, all, plan);
  return plan;
}

void DumpKeeper::ended(const Now& now, const std::string& error) {
  if (!running_) return;
  if (running_ == kUnfinishedDump) fresh_error_ = error;
  // A success rests, too, in case it has left no dump.
  Setback& setback = setbacks_[*running_];
  const Duration shortest = running_ == kUnfinishedDump ? kFailedDumpRests : kFailedCopyRests;
  setback.error = error;
  setback.rest = std::min(every_, std::max(shortest, kDumpRestGrowsBy * setback.rest));
  setback.until = now.boot + setback.rest;
  running_.reset();
}

bool DumpKeeper::rests(const Now& now, DumpTime task) const {
  const auto setback = setbacks_.find(task);
  return setback != setbacks_.end() && now.boot < setback->second.until;
}

bool DumpKeeper::has_turn(const DumpFacts& facts) const {
  return std::ranges::none_of(facts.others, [&](const auto& entry) {
    const DumpReport& other = entry.second;
    if (other.makes) return true;
    if (facts.server == DumpServer::kPrimary) return other.is_standby && holds(Guard::kStandbyMakesDumps);
    return other.is_standby && other.is_ready && entry.first < self_;
  });
}

// The standbys step in by their ids, so that not all copy at once. The primary has each dump, because a cluster shrinks towards it.
bool DumpKeeper::needs_copy(const DumpFacts& facts, DumpTime time) const {
  if (facts.shelf.whole.contains(time)) return false;
  if (facts.server == DumpServer::kPrimary && holds(Guard::kPrimaryKeepsDumps)) return true;
  const auto keeps_it = [&](const auto& entry) {
    const DumpReport& other = entry.second;
    const bool steps_in = other.is_standby && other.trouble.empty() && entry.first < self_;
    return steps_in || other.dumps.contains(time);
  };
  return std::ranges::count_if(facts.others, keeps_it) < kDumpCopies;
}

// The newest one that this node lacks.
std::optional<DumpTime> DumpKeeper::to_copy(const Now& now, const DumpFacts& facts, const Dumps& all, const DumpPlan& plan) const {
  std::optional<DumpTime> found;
  for (const auto& [time, size] : worth_keeping(all, dump_time(now.wall))) {
    const bool is_wanted = needs_copy(facts, time) && !is_dated_ahead(time, dump_time(now.wall));
    if (is_wanted && !rests(now, time) && copy_fits(time, size, facts.shelf.whole, plan)) found = time;
  }
  return found;
}

std::string DumpKeeper::trouble(const Now& now, const DumpFacts& facts, const Dumps& all, const DumpPlan& plan) const {
  const auto error_of = [this](DumpTime task) { return setbacks_.contains(task) ? setbacks_.at(task).error : ""; };
  if (!error_of(kUnfinishedDump).empty()) return "could not make the nightly dump: " + error_of(kUnfinishedDump);
  if (due_.length(now.boot) >= kDumpIsLateAfter && facts.server == DumpServer::kPrimary)
    return "has waited " + std::to_string(kDumpIsLateAfter.count()) + " hours or more for the nightly dump";
  if (flaw_ && flaw_->time == plan.newest) return "had trouble with the nightly dump: " + flaw_->error;
  if (all.empty() || !needs_copy(facts, plan.newest)) return "";
  if (!copy_fits(plan.newest, all.at(plan.newest), facts.shelf.whole, plan)) return "has no room for a copy of the newest dump";
  return error_of(plan.newest).empty() ? "" : "could not copy the newest dump: " + error_of(plan.newest);
}

}  // namespace fluxpg::runtime::vitals
