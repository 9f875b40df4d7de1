#include <gtest/gtest.h>

#include "base/random.hpp"
#include "supervisor/core/postgres/disk/dump_keeper.hpp"
#include "tests/support/fake_signing.hpp"

namespace fluxpg::supervisor::health {
namespace {

using std::chrono::hours;

// Three nodes with 20 GB each, of which the first is the primary. It is noon, and each task takes a minute.
class NightlyDumps : public ::testing::Test {
 protected:
  using Server = DumpFacts::Server;
  struct Host {
    NodeId id;
    DumpKeeper keeper{id, hours(24)};
    DumpFacts facts = {};
    DumpPlan plan = {};
    std::uint64_t data = 5000 * kMb;
    std::string fault = {};
    std::string flaw = {};
    DumpTime rotten = 0;
    int made = 0, copied = 0;  // attempts
  };

  NightlyDumps() {
    for (std::uint8_t n = 1; n <= 3; ++n) {
      hosts.push_back({testing::node_id(n)});
      hosts.back().facts.server = n == 1 ? Server::kPrimary : Server::kStandby;
    }
    now.wall += hours(24 * 20'000 + 12);
  }

  static Space space_of(const Host& host) { return {20'000 * kMb, 20'000 * kMb - host.data - host.facts.files.bytes(), 0}; }

  // As database/tools/fluxpg/backup/dumps/files.py does.
  std::string write(Host& host, DumpTime task) {
    DumpFiles& files = host.facts.files;
    if (host.plan.task->kind == RunDumpTask::Kind::kVerify) {
      files.notes[task] = {dump_time(now.wall), task == host.rotten, flaws[task]};
      return "";
    }
    ++(task == kUnfinishedDump ? host.made : host.copied);
    if (!host.fault.empty()) return host.fault;
    const DumpTime time = task == kUnfinishedDump ? dump_time(now.wall) : task;
    const std::uint64_t bytes = sizes.try_emplace(time, size).first->second;
    const std::string& flaw = flaws.try_emplace(time, host.flaw).first->second;
    DumpFiles after = files;
    after.whole[time] = bytes;
    after.notes[time] = {dump_time(now.wall), false, flaw};
    for (const auto& [others, limit] : {std::pair(host.plan.expendable, host.plan.room), {host.plan.replaceable, host.plan.spare}}) {
      for (const DumpTime other : others) {
        const bool may_go = (task == kUnfinishedDump || other < task) && files.grade(other) <= after.grade(time);
        if (after.bytes() > limit && may_go) after.whole.erase(other);
      }
    }
    if (after.bytes() > host.plan.spare) return "it does not fit";
    files = after;
    if (host.rotten == time) host.rotten = 0;
    return host.flaw;
  }

  void run(Duration time) {
    for (const TimePoint end = now.boot + time; now.boot < end; now.boot += minutes(1), now.wall += minutes(1)) {
      for (Host& host : hosts) {
        if (host.plan.task) host.keeper.ended(now, write(host, host.plan.task->dump));
        for (const DumpTime gone : dumps_in_the_way(host.facts.files, space_of(host), dump_time(now.wall)))
          host.facts.files.whole.erase(gone);
        host.facts.space = space_of(host);
        host.facts.others.clear();
        for (const Host& other : hosts) host.facts.others[other.id] = other.plan.report;
        host.facts.others.erase(host.id);
        host.plan = host.keeper.look(now, host.facts);
        for (const DumpTime gone : host.plan.expired) host.facts.files.whole.erase(gone);
      }
    }
  }

  void add_standbys(std::uint8_t first, std::uint8_t last) {
    for (std::uint8_t n = first; n <= last; ++n) {
      hosts.push_back({testing::node_id(n)});
      hosts.back().facts.server = Server::kStandby;
    }
  }
  std::ptrdiff_t holders() const {
    return std::ranges::count_if(hosts, [](const Host& host) { return !host.facts.files.whole.empty(); });
  }
  void report_backups(BackupsSeen backups) {
    for (Host& host : hosts) host.facts.backups = backups;
  }
  // A repository that works makes one backup a day.
  void run_with_backups(int days) {
    for (; days > 0; --days) {
      report_backups({dump_time(now.wall), hours(24), true});
      run(hours(24));
    }
  }
  Dumps& of(std::size_t host) { return hosts.at(host).facts.files.whole; }

  Now now;
  std::vector<Host> hosts;
  std::uint64_t size = 100 * kMb;  // of the next dump
  Dumps sizes;
  std::map<DumpTime, std::string> flaws;
};

TEST_F(NightlyDumps, OneStandbyMakesThemAndAllKeepAWeek) {
  run(minutes(14));
  EXPECT_TRUE(sizes.empty());
  run(hours(24 * 9));
  EXPECT_EQ(hosts[1].made, 10);
  EXPECT_EQ(hosts[0].made + hosts[2].made, 0);
  ASSERT_EQ(of(0).size(), 7U);
  EXPECT_TRUE(of(0) == of(1) && of(0) == of(2));
  EXPECT_EQ(of(0).rbegin()->first % 86400, 3 * 3600 + 60);
}

TEST_F(NightlyDumps, PrimaryMakesThemWithoutAStandby) {
  hosts[1].facts.server = Server::kDown;
  hosts[2].facts.server = Server::kLoneStandby;
  run(hours(1));
  EXPECT_EQ(hosts[0].made, 1);
  EXPECT_EQ(sizes.size(), 1U);
}

TEST_F(NightlyDumps, AnotherStandbyTriesAndFailuresBecomeRare) {
  hosts[1].fault = hosts[2].fault = "a page is damaged";
  run(hours(13));
  EXPECT_EQ(hosts[1].made + hosts[2].made, 10);
  EXPECT_EQ(hosts[1].plan.report.trouble, "could not make the nightly dump: a page is damaged");
  EXPECT_EQ(hosts[0].plan.report.trouble, "has waited 12 hours or more for the nightly dump");
  hosts[2].fault = "";
  run(hours(24));
  EXPECT_EQ(hosts[0].plan.report.trouble, "");
  EXPECT_EQ(hosts[1].plan.report.trouble, "could not copy the newest dump: a page is damaged");
}

TEST_F(NightlyDumps, OneThatMayLackRowsWarnsUntilTheNext) {
  hosts[1].flaw = "a table may lack rows";
  run(hours(14));
  EXPECT_EQ(of(0).size(), 1U);
  EXPECT_EQ(hosts[1].plan.report.trouble, "had trouble with the nightly dump: a table may lack rows");
  hosts[1].flaw = "";
  run(hours(2));
  EXPECT_EQ(hosts[1].plan.report.trouble, "");
}

TEST_F(NightlyDumps, NewestStaysUntilTheNextIsWhole) {
  run(hours(48));
  const DumpTime newest = hosts[0].plan.newest;
  size = 12'000 * kMb;
  run(hours(24 * 30));
  EXPECT_EQ(hosts[1].plan.report.trouble, "could not make the nightly dump: it does not fit");
  EXPECT_EQ(of(1).size(), 3U);
  DumpFiles files = hosts[1].facts.files;
  files.unfinished = 1900 * kMb;
  EXPECT_TRUE(dumps_in_the_way(files, space_of(hosts[1]), newest).empty());
  EXPECT_EQ(dumps_in_the_way(files, {20'000 * kMb, 3000 * kMb}, newest), std::vector{kUnfinishedDump});
  files.whole[newest] = 1000 * kMb;
  EXPECT_EQ(std::ranges::count(dumps_in_the_way(files, {20'000 * kMb, 0}, newest), newest), 0);
}

TEST_F(NightlyDumps, BadOnesDisplaceNoGoodOne) {
  run(hours(48));
  const Dumps good = of(0);
  hosts[1].flaw = hosts[2].flaw = "a table may lack rows";
  run(hours(24 * 10));
  EXPECT_TRUE(std::ranges::includes(of(0), good));
  EXPECT_EQ(of(0).size(), 10U);
  hosts[0].data = 18'500 * kMb;
  run(minutes(5));
  EXPECT_TRUE(of(0).contains(good.rbegin()->first));
}

TEST_F(NightlyDumps, DamagedCopyIsFoundAndReplaced) {
  run(hours(1));
  hosts[0].rotten = hosts[0].plan.newest;
  run(hours(24));
  EXPECT_EQ(hosts[0].rotten, 0);
  EXPECT_EQ(hosts[0].plan.report.trouble, "");
}

TEST_F(NightlyDumps, DamagedCopyIsReplacedAfterDaysOfFailedCopies) {
  run(hours(1));
  hosts[0].rotten = hosts[0].plan.newest;
  hosts[0].fault = "no node that has it answers";
  run(hours(24 * 3));
  hosts[0].fault = "";
  run(hours(25));
  EXPECT_EQ(hosts[0].rotten, 0);
}

TEST_F(NightlyDumps, MisreadCopyIsReadAgainWhileCopiesFail) {
  run(hours(1));
  const DumpTime dump = hosts[0].plan.newest;
  hosts[0].facts.files.notes[dump] = {dump_time(now.wall), true, ""};
  hosts[0].fault = "no node that has it answers";
  run(hours(25));
  EXPECT_EQ(hosts[0].facts.files.grade(dump), DumpGrade::kGood);
}

TEST_F(NightlyDumps, DamagedOneIsNotPromised) {
  hosts.erase(hosts.begin() + 1, hosts.end());
  run(hours(1));
  hosts[0].rotten = hosts[0].plan.newest;
  hosts[0].facts.files.notes.clear();
  run(minutes(2));
  EXPECT_EQ(hosts[0].plan.newest, 0);
  run(minutes(2));
  EXPECT_GT(hosts[0].plan.newest, hosts[0].rotten);
  EXPECT_TRUE(hosts[0].plan.report.trouble.starts_with("has a damaged dump"));
}

TEST_F(NightlyDumps, ManyOfTodayDoNotDisplaceYesterdays) {
  run(hours(24 * 8));
  const Dumps week = of(0);
  for (int each = 0; each < 20; ++each) {
    of(0)[dump_time(now.wall)] = size;
    run(minutes(3));
  }
  EXPECT_TRUE(std::ranges::includes(of(2), week));
  EXPECT_EQ(of(2).size(), 10U);
}

TEST_F(NightlyDumps, OlderOnesGoBeforeAnythingElseGivesWay) {
  size = 280 * kMb;
  run(hours(24 * 7));
  for (Host& host = hosts[0]; host.data < 18'000 * kMb; host.data += 50 * kMb) {
    run(minutes(1));
    EXPECT_TRUE(of(0).size() == 1 || budget_of(space_of(host), {}, {}).shortfall == 0);
    EXPECT_EQ(budget_of(space_of(host), {.dumps = host.facts.files.bytes()}, {}).wal,
              budget_of({20'000 * kMb, 20'000 * kMb - host.data, 0}, {}, {}).wal);
  }
  run(hours(24));
  EXPECT_EQ(hosts[0].plan.report.trouble, "has no room for a copy of the newest dump");
  hosts[0].data = 0;
  run(hours(1));
  EXPECT_EQ(of(0), of(1));
}

TEST_F(NightlyDumps, StayOnADiskThatCannotBeMeasured) {
  run(hours(48));
  EXPECT_TRUE(dumps_in_the_way(hosts[0].facts.files, {}, dump_time(now.wall)).empty());
}

TEST_F(NightlyDumps, GoOnAfterAClockWasAhead) {
  now.wall += hours(24 * 365);
  run(hours(24 * 8));
  now.wall -= hours(24 * 365);
  run(hours(24 * 8));
  EXPECT_EQ(of(0).size(), 7U);
  EXPECT_LT(of(0).rbegin()->first, dump_time(now.wall));
}

TEST_F(NightlyDumps, ExpireAfterAWeekWhenOffButNotDuringAClone) {
  run(hours(1));
  for (Host& host : hosts) host.facts.is_wanted = false;
  hosts[2].facts.server = Server::kDown;
  run(hours(24 * 6));
  EXPECT_EQ(of(0).size(), 1U);
  run(hours(24));
  EXPECT_TRUE(of(0).empty());
  EXPECT_EQ(of(2).size(), 1U);
}

TEST(Backups, ReplaceDumpsOnlyIfSoundAndRecent) {
  constexpr DumpTime kNow = 1'800'000'000;
  constexpr DumpTime kHour = 3600;
  EXPECT_TRUE(replace_dumps({kNow - 36 * kHour, hours(24), true}, kNow));
  EXPECT_FALSE(replace_dumps({kNow - 37 * kHour, hours(24), true}, kNow));
  EXPECT_FALSE(replace_dumps({kNow + 2 * kHour, hours(24), true}, kNow));
  EXPECT_FALSE(replace_dumps({kNow, hours(24), false}, kNow));
  EXPECT_FALSE(replace_dumps({0, hours(24), true}, kNow));
}

TEST_F(NightlyDumps, GoOnUntilTheRepositoryHasABackupAndReturnWithoutOne) {
  run(hours(24));
  EXPECT_EQ(sizes.size(), 2U);
  run_with_backups(6);
  EXPECT_EQ(of(0), sizes) << "no new one, and the others stay for a week";
  run_with_backups(2);
  EXPECT_EQ(holders(), 0);
  run(hours(13));  // the report stays as it is
  EXPECT_EQ(holders(), 3);
}

TEST_F(NightlyDumps, ShortFailureOfTheRepositoryCausesNone) {
  run_with_backups(1);
  report_backups({});
  run(minutes(14));
  run_with_backups(1);
  EXPECT_TRUE(sizes.empty());
}

TEST_F(NightlyDumps, StayUntilALaterBackupReplacesThem) {
  const DumpTime backup = dump_time(now.wall);
  run(hours(1));
  report_backups({backup, hours(24 * 30), true});
  run(hours(24 * 10));
  EXPECT_EQ(of(0).size(), 1U);
  run_with_backups(1);
  EXPECT_EQ(holders(), 0);
}

TEST_F(NightlyDumps, VariableWinsOverTheBackups) {
  for (Host& host : hosts) host.facts.is_wanted = true;
  run_with_backups(1);
  EXPECT_EQ(holders(), 3);
}

TEST_F(NightlyDumps, LargeOneIsRenewedEachNight) {
  size = 7300 * kMb;
  for (Host& host : hosts) host.data = 8000 * kMb;  // with its WAL
  run(hours(24 * 3));
  EXPECT_EQ(sizes.size(), 4U);
  for (const Host& host : hosts) {
    EXPECT_EQ(host.facts.files.whole, Dumps{*sizes.rbegin()});
    EXPECT_EQ(host.plan.report.trouble, "");
    EXPECT_LE(host.made + host.copied, 4);
  }
}

TEST_F(NightlyDumps, OnlyCopyInTheClusterMakesNoWay) {
  size = 7300 * kMb;
  run(hours(1));
  const Dumps first = of(1);
  hosts[0].facts.server = hosts[2].facts.server = Server::kDown;
  run(hours(24));
  EXPECT_EQ(of(1), first);

  DumpFacts facts = hosts[1].facts;
  facts.others[hosts[2].id].dumps = first;
  EXPECT_EQ(hosts[1].keeper.look(now, facts).replaceable.size(), 1U);
  facts.others[hosts[2].id].makes = true;
  EXPECT_TRUE(hosts[1].keeper.look(now, facts).replaceable.empty());
}

TEST_F(NightlyDumps, OlderOnesLeaveHalfOfTheRoom) {
  size = 1500 * kMb;
  run(hours(24 * 7));
  EXPECT_EQ(of(0).size(), 3U);
  EXPECT_EQ(hosts[0].copied, 8) << "none that has made way comes back";
}

TEST_F(NightlyDumps, CopiesComeToRestAfterRandomFaults) {
  Random random(1);
  for (int day = 0; day < 100; ++day) {
    size = (1 + random.below(9000)) * kMb;
    std::swap(hosts[0].facts.server, hosts[random.below(3)].facts.server);
    if (random.below(4) == 0) of(random.below(3)).clear();
    hosts[0].data = random.below(17'900) * kMb;
    run(hours(20));
    const int copied = hosts[0].copied + hosts[1].copied + hosts[2].copied;
    run(hours(4));
    EXPECT_EQ(hosts[0].copied + hosts[1].copied + hosts[2].copied, copied) << day;
    EXPECT_LT(dump_time(now.wall) - of(2).rbegin()->first, 10 * 3600) << day;
  }
}

TEST_F(NightlyDumps, LargeClusterKeepsSixCopies) {
  add_standbys(4, 12);
  std::swap(hosts.front().facts.server, hosts.back().facts.server);
  run(hours(1));
  EXPECT_EQ(holders(), 6);
  EXPECT_EQ(of(11).size(), 1U) << "the primary";
  for (const Host& host : hosts) EXPECT_EQ(host.plan.report.trouble, "");
}

TEST_F(NightlyDumps, CopiesAreRestoredWhileTheClusterShrinksToOne) {
  add_standbys(4, 12);
  hosts[7].fault = "its disk fails";
  run(hours(1));
  while (hosts.size() > 1) {
    hosts.erase(hosts.begin());
    run(minutes(10));
    EXPECT_GE(holders(), std::min<std::ptrdiff_t>(5, std::ssize(hosts) - 1));
  }
  EXPECT_EQ(of(0), sizes);
}

TEST_F(NightlyDumps, ExpireOnANodeThatNoLongerCopies) {
  add_standbys(9, 9);
  run(hours(1));
  ASSERT_EQ(of(3).size(), 1U);
  add_standbys(4, 6);
  run(hours(24 * 7));
  EXPECT_TRUE(of(3).empty());
}

TEST_F(NightlyDumps, StayOnANodeThatCannotCopyNewerOnes) {
  run(hours(1));
  hosts[2].fault = "no node that has it answers";
  run(hours(24 * 7));
  EXPECT_EQ(of(2).size(), 1U);
}

}  // namespace
}  // namespace fluxpg::supervisor::health
