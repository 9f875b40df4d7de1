// The parts of `doctor`, `logs` and `proxy` that need no node.
#include <gmock/gmock.h>

#include "supervisor/cli/doctor/checks.hpp"
#include "supervisor/cli/doctor/redaction.hpp"
#include "supervisor/cli/log_files.hpp"
#include "supervisor/cli/proxy/proxy.hpp"

namespace fluxpg::doctor {
namespace {

TEST(LogTimes, EachProgramsFormatIsRead) {
  constexpr std::int64_t kNoon = 1798977600000;  // 2027-01-03 12:00:00 UTC
  for (const char* line : {"2027-01-03T12:00:00.250+00:00 info a", "2027-01-03T13:00:00.250+01:00 info a",
                           "2027-01-03 12:00:00,250 INFO: a", "2027-01-03 12:00:00.250 UTC [1] LOG:  a",
                           "2027-01-03 09:00:00.250 -03 [1] LOG:  a", R"({"level":"info","ts":"2027-01-03T12:00:00.250123Z","msg":"a"})"})
    EXPECT_EQ(cli::time_of_log_line(line), kNoon + 250) << line;
  EXPECT_EQ(cli::time_of_log_line("2027-01-03T12:00:00Z primary: none"), kNoon);
  for (const char* line : {"", "\t2027-01-03 12:00:00.250 UTC in a statement", "2 rows", R"({"level":"info","ts":")"})
    EXPECT_EQ(cli::time_of_log_line(line), std::nullopt) << line;
}

TEST(Report, KeepsOnlyOurOwnWords) {
  EXPECT_EQ(own_words("This node's address is 198.18.0.11:7946."), "This node's address is 198.18.0.11:7946.");
  for (const char* rest : {": a row", " \"a row\"", " 'a row'", " (a row)", "=a row", "://a:row@b", "\na row"})
    EXPECT_EQ(own_words(std::string("it has failed") + rest), "it has failed ...") << rest;
  EXPECT_FALSE(quotes_nothing("setup-stopped"));
  EXPECT_FALSE(quotes_nothing("a-code-of-a-later-release"));
}

TEST(Report, HasOnlyTimeSeverityAndCodeOfPostgresAndThePool) {
  const std::string head = "2027-01-03 12:00:00.250 UTC [12] ";
  EXPECT_EQ(outline_of_postgres_line(head + "23505 app@appdb (web) ERROR:  duplicate key"), "2027-01-03T12:00:00.250Z ERROR 23505");
  EXPECT_EQ(outline_of_postgres_line(head + "ERROR:  12345 is a row"), "2027-01-03T12:00:00.250Z ERROR");
  EXPECT_EQ(outline_of_postgres_line(head + "23505 app@appdb (web) STATEMENT:  INSERT"), "");
  EXPECT_EQ(outline_of_postgres_line("\t" + head + "23505 ERROR:  in a statement"), "");
  EXPECT_EQ(outline_of_line("pgbouncer", head + "WARNING C-0x1: appdb/app pooler error"), "2027-01-03T12:00:00.250Z WARNING");
  EXPECT_EQ(outline_of_line("patroni", head + "ERROR:  a row"), "2027-01-03T12:00:00.250Z ERROR");
  EXPECT_EQ(outline_of_line("patroni", "2027-01-03 12:00:00,250 ERROR: It failed: a row"), "2027-01-03T12:00:00.250Z ERROR It failed ...");
}

TEST(Report, StrikesEachFormOfAValue) {
  const daemon::Variables variables = {
      {"IMPORT_FROM", "postgresql://postgres:p%40ss%2Fword@198.18.0.9/shop"}, {"UNKNOWN", "Top secret/1"}, {"APP_NAME", "my-shop"}};
  const SecretFilter filter(variables, true, {"a kept one"});
  EXPECT_EQ(filter("p%40ss%2fword, top secret/1, Top%20secret%2F1, a kept one"), "***, ***, ***, ***");
  EXPECT_EQ(filter("the password p@ss/word"), "the password ***");
  EXPECT_EQ(filter("postgres of my-shop at 198.18.0.9"), "postgres of my-shop at 198.18.0.9");
  EXPECT_EQ(SecretFilter({{"A", "password"}, {"B", "my-shop"}, {"APP_NAME", "my-shop"}}, true)("PASSWORD of my-shop"),
            "PASSWORD of my-shop");
  EXPECT_EQ(SecretFilter(variables, false)("my-shop"), "***");
}

TEST(Doctor, JudgesClocks) {
  EXPECT_EQ(judge_clock("a", seconds(-2)).outcome, Outcome::kOk);
  EXPECT_EQ(judge_clock("a", seconds(30)).outcome, Outcome::kWarning);
  EXPECT_EQ(judge_clock("a", minutes(20)).outcome, Outcome::kFailed);
  EXPECT_EQ(judge_clock("a", minutes(-20)).text, "This host's clock is 20 min ahead of that of a");
}

TEST(Doctor, ComparesThePortsWithTheSpecification) {
  daemon::Settings settings;
  settings.host_ports.postgres = 35432;
  const auto advice = daemon::advice_on_specification(
      settings, R"({"data": {"compose": [{"containerPorts": [80], "ports": [31000]}, {"containerPorts": ["5432"], "ports": [15432.0]}]}})");
  ASSERT_EQ(advice.size(), 5U);
  EXPECT_THAT(advice[0].cause, ::testing::HasSubstr("does not publish the gossip port 7946"));
  EXPECT_EQ(advice[1].cure, "Set HOST_POSTGRES_PORT=15432");
  EXPECT_TRUE(daemon::advice_on_specification(settings, R"({"data": {"compose": [], "enterprise": "AAAA"}})").empty());
}

TEST(LocalPort, TakesOnlyTheOfferOfChannelBindingOut) {
  using namespace std::string_literals;
  EXPECT_EQ(proxy::without_channel_binding("R\0\0\0\x2a\0\0\0\x0aSCRAM-SHA-256-PLUS\0SCRAM-SHA-256\0\0"s),
            "R\0\0\0\x17\0\0\0\x0aSCRAM-SHA-256\0\0"s);
  for (const std::string& other : {"R\0\0\0\x08\0\0\0\0"s, "E\0\0\0\x1c\0\0\0\x0aSCRAM-SHA-256-PLUS\0\0"s, "R"s})
    EXPECT_EQ(proxy::without_channel_binding(other), other);
}

}  // namespace
}  // namespace fluxpg::doctor
