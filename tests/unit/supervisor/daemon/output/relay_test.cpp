#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "supervisor/daemon/output/logs/log_relay.hpp"
#include "tests/unit/supervisor/daemon/os/scratch.hpp"

namespace fluxpg::daemon::logs {
namespace {

using testing::HasSubstr;
using testing::Not;

class Relay : public testing::Test {
 protected:
  LogRelay start() const { return {scratch / "bookmarks", {"known-value"}, Level::kWarning}; }
  void append(const std::string& program, const std::string& text) {
    std::ofstream(files[program] = scratch / program, std::ios::app) << text;
  }
  // What is shown within so many seconds, without the times.
  std::string wait(int count) {
    std::string text;
    for (int i = 0; i < count; ++i) {
      for (const Entry& entry : relay.collect(files, now += seconds(1))) {
        for (const std::string& line : to_lines(entry, "now")) text += line.substr(line.find(' ') + 1) + "\n";
      }
    }
    return text;
  }
  std::string shown(const std::string& text, const std::string& program = "patroni") {
    append(program, text + "\n");
    return wait(2);
  }

  const std::string pg = "2026-12-25 09:50:55.063 UTC [121] ", py = "2026-12-25 09:50:55,497 ";
  test::Scratch scratch;
  LogFiles files;
  TimePoint now;
  LogRelay relay = start();
};

TEST_F(Relay, NamesEachProgram) {
  const std::string cases[][3] = {
      {"etcd", R"({"level":"warn","caller":"wal.go","msg":"slow fdatasync","took":"2s"})", "warning etcd: slow fdatasync; took=2s"},
      {"etcd", "panic: freepages\n\ngoroutine 1:", "error etcd: panic: freepages\nerror etcd:   goroutine 1:"},
      {"patroni", py + "WARNING: it said FATAL:  no", "warning patroni: it said FATAL:  no"},
      {"patroni", pg + "PANIC:  no space", "error postgres: PANIC: no space"},
      {"patroni", "app@shop:ERROR:  own prefix", "error postgres: ERROR: own prefix"},
      {"patroni", "ERROR:  no prefix", "error postgres: ERROR: no prefix"},
      {"patroni", pg + "LOG:  it was terminated by signal 9", "warning postgres: LOG: it was terminated by signal 9"},
      {"patroni", "pg_rewind: error: no WAL\npg_rewind: hint: x", "error pg_rewind: no WAL\nerror pg_rewind:   hint: x"},
      {"patroni", "ERROR: [082]: unable to push", "error pgbackrest: [082]: unable to push"},
      {"patroni", "P00   WARN: late\x1b[2J", "warning pgbackrest: late [2J"},
      {"backup", "pgbackrest: error: no store", "error pgbackrest: no store"},
      {"haproxy", "[ALERT]    (22) : cannot bind", "error haproxy: cannot bind"},
      {"pgbouncer", pg + "WARNING C-0x1: pooler error", "warning pgbouncer: C-0x1: pooler error"},
      {"supervisord", py + "WARN exited: etcd", "warning supervisord: exited: etcd"}};
  for (const auto& [program, text, expected] : cases) EXPECT_EQ(shown(text, program), expected + "\n");
}

TEST_F(Relay, SaysNothingOfAHealthyNode) {
  append("etcd",
         "{\"level\":\"info\",\"msg\":\"failed\"}\n{\"level\":\"warn\",\"msg\":\"simple token is not cryptographically signed\"}\n");
  append("haproxy", "[ALERT]    (22) : backend 'is_primary' has no server available!\n2026-12-25T09:50:55Z primary: none\n");
  append("pgbouncer", pg + "LOG listening on 0.0.0.0:6432\n");
  append("patroni",
         py + "INFO: no action.\nserver signaled\n" + pg + "LOG:  skipping missing configuration file \"postgresql.base.conf\"\n");
  append("patroni", pg + "LOG:  statement: SELECT ' failed ERROR:  x\n\tERROR:  y'\n" + pg + "DETAIL:  z\n");
  append("patroni", pg + "FATAL:  the database system is starting up\n");
  append("patroni", py + "WARNING: Traceback (most recent call last):\n  File\nBrokenPipeError: [Errno 32]\n");
  EXPECT_EQ(wait(200), "");
}

TEST_F(Relay, HidesTheKillOfAStoppingEtcdButNoOther) {
  EXPECT_EQ(shown(py + "WARN killing 'etcd' (31) with SIGKILL", "supervisord"), "");
  EXPECT_EQ(shown(py + "WARN stopped: etcd (terminated by SIGKILL)", "supervisord"), "");
  EXPECT_THAT(shown(py + "WARN exited: etcd (terminated by SIGKILL; not expected)", "supervisord"), HasSubstr("SIGKILL"));
  EXPECT_THAT(shown(py + "WARN killing 'patroni' (32) with SIGKILL", "supervisord"), HasSubstr("SIGKILL"));
}

TEST_F(Relay, ShowsAPassingMessageThatGoesOn) {
  std::string text;
  for (int i = 0; i < 20; ++i) text += shown(pg + "FATAL:  the database system is starting up");
  EXPECT_EQ(text, "error postgres: FATAL: the database system is starting up\n");
}

TEST_F(Relay, KeepsAMessageWholeThatArrivesInParts) {
  append("patroni", py + "ERROR: loop\nTraceback (most recent call last):\n  File \"a\"\n    ^^^\nOperationalE");
  EXPECT_EQ(wait(1), "");
  EXPECT_EQ(shown("rror: FATAL:  no\nserver signaled"),
            "error patroni: loop\nerror patroni:   Traceback (most recent call last):\nerror patroni:     File \"a\"\n"
            "error patroni:   OperationalError: FATAL:  no\n");
  EXPECT_EQ(shown(pg + "ERROR:  e\n" + pg + "HINT:  h\n" + pg + "STATEMENT:  SELECT $1,\n\t2"),
            "error postgres: ERROR: e\nerror postgres:   HINT: h\nerror postgres:   STATEMENT: SELECT $1,\nerror postgres:    2\n");
}

TEST_F(Relay, KeepsTheCauseOfAVeryLongTraceback) {
  append("backup", "Traceback (most recent call last):\n");
  for (int i = 0; i < 1000; ++i) append("backup", "  File\n");
  const std::string text = shown("RecursionError", "backup");
  EXPECT_THAT(text, testing::EndsWith("RecursionError\n"));
  EXPECT_EQ(std::ranges::count(text, '\n'), 101);
}

TEST_F(Relay, ShowsNoSecret) {
  const std::string statement = "\n" + pg + "STATEMENT:  ";
  for (const std::string& text : {pg + "ERROR:  a" + statement + "ALTER ROLE r PASSWORD\n\t'value'",
                                  pg + "ERROR:  b" + statement + "SELECT\n\tcrypt($x$\n\tvalue$x$)",
                                  pg + "ERROR:  syntax error at or near \"value\"" + statement + "ALTER ROLE r password value",
                                  pg + "ERROR:  unterminated quoted string at or near \"'a\n\tvalue\"", py + "ERROR: host=a password=value",
                                  py + "ERROR: {'password': 'value'}", py + "ERROR: postgres://u:value@h/d", py + "ERROR: a known-value"}) {
    EXPECT_THAT(shown(text), testing::AllOf(HasSubstr("***"), Not(HasSubstr("value"))));
  }
  EXPECT_THAT(shown(pg + "FATAL:  password authentication failed for user \"app\""), HasSubstr("for user \"app\""));
}

TEST_F(Relay, CountsRepeats) {
  for (int i = 0; i < 1000; ++i) append("patroni", py + "WARNING: try " + std::to_string(i) + "\n");
  EXPECT_EQ(wait(200), "warning patroni: try 0\nwarning patroni: 999 more like this in 60 s: try 999\n");
}

TEST_F(Relay, BoundsAFloodThatHidesNoPanic) {
  std::string word = "ghijklmn";
  for (int i = 0; i < 10'000; ++i) {
    std::ranges::next_permutation(word);
    append("patroni", pg + (i == 5000 ? "PANIC:  " : "ERROR:  ") + word + "\n");
  }
  const std::string text = wait(70);
  EXPECT_LT(static_cast<double>(text.size()), Throttle::kBurstBytes);
  EXPECT_THAT(text, testing::AllOf(HasSubstr("PANIC"), HasSubstr("more messages are only in the files")));
}

TEST_F(Relay, LosesNothingInARotation) {
  EXPECT_EQ(shown("one", "backup"), "warning backup: one\n");
  append("backup", "two\nthr");
  std::filesystem::rename(scratch / "backup", scratch / "backup.1");
  EXPECT_EQ(wait(1), "");
  EXPECT_EQ(shown("ee is longer than the old file", "backup"), "warning backup: two\nwarning backup: three is longer than the old file\n");
}

TEST_F(Relay, GoesOnWhereTheLastDaemonEnded) {
  EXPECT_EQ(shown("one", "backup"), "warning backup: one\n");
  append("backup", "two\n");
  relay = start();
  EXPECT_EQ(wait(2), "warning backup: two\n");
}

}  // namespace
}  // namespace fluxpg::daemon::logs
