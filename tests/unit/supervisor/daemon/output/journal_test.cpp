#include "supervisor/daemon/output/events/journal.hpp"

#include <gmock/gmock.h>

#include <random>

#include "supervisor/cli/events.hpp"
#include "supervisor/daemon/output/status/status_messages.hpp"

namespace fluxpg::daemon::events {
namespace {

constexpr std::int64_t kNoon = 1'800'000'000'000, kHourMs = 3'600'000;

timeline::Event death(std::int64_t at_ms) { return {at_ms, "dead", "warning", "x", "x is dead", "dead x"}; }
timeline::Event failover(std::int64_t at_ms) { return {at_ms, "failover", "warning", "y", "y replaced x", "primary y 2", "{}", true}; }

StatusReply reply_of(const std::string& node, std::int64_t ahead_ms, const std::vector<timeline::Event>& events) {
  Journal journal;
  for (const auto& event : events) journal.add(event);
  return {0, timeline::reply_head(node, "r" + node, kNoon + ahead_ms) + journal.lines_since(0)};
}

TEST(Journal, FloodStaysBoundedAndSparesRareEvents) {
  Journal journal;
  journal.add(failover(1));
  timeline::Event flood = death(0);
  flood.text = std::string(500, '"');
  for (; flood.at_ms < 1000; ++flood.at_ms) journal.add(flood);
  EXPECT_LT(journal.stored().size(), Journal::kMaxBytes + 1000);
  EXPECT_THAT(journal.stored(), testing::HasSubstr("y replaced x"));
  EXPECT_NE(journal.lines_since(999), "");
  EXPECT_GT(to_messages({}, {0, journal.stored()}).size(), 1U);  // an answer that is too long becomes one short error
}

TEST(Journal, FormatOneOpensAndNewerOneIsRefused) {
  const std::string line = R"({"at_ms":5,"key":"k","kind":"new","level":"info","more":1,"text":"t"})"
                           "\n";
  Journal journal;
  journal.add(death(9));
  EXPECT_TRUE(journal.load("{\"format\":2}\n" + line).newer_format);
  EXPECT_EQ(journal.load("{\"format\":1}\n" + line).damaged_lines, 0U);
  journal.shift(100);
  EXPECT_EQ(journal.stored(), "{\"format\":1}\n" + line + event_line(death(109)) + "\n");
}

TEST(Journal, DamageCostsOnlyItsLines) {
  Journal whole;
  for (int i = 0; i < 10; ++i) whole.add(death(i));
  std::mt19937 random(1);
  for (int round = 0; round < 200; ++round) {
    std::string stored = whole.stored() + std::string(5000, '[');
    stored[11 + random() % 800] = static_cast<char>(random());
    Journal journal;
    EXPECT_GE(journal.load(stored).damaged_lines, 1U);
    EXPECT_GE(std::ranges::count(journal.lines_since(0), '\n'), 8);
  }
}

TEST(Journal, OnlyADraftIsReplaced) {
  Journal journal;
  timeline::Event draft = failover(1);
  draft.draft = true;
  EXPECT_TRUE(journal.add(draft));
  EXPECT_TRUE(journal.add(failover(1)));
  EXPECT_FALSE(journal.add(failover(2)));
  EXPECT_EQ(journal.lines_since(0), event_line(failover(1)) + "\n");
}

TEST(Timeline, SkewedClocksGiveOneLine) {
  timeline::Timeline merged(minutes(5));
  merged.take(reply_of("a", kHourMs, {death(kNoon + kHourMs - 60'000)}), kNoon);
  merged.take(reply_of("b", 0, {death(kNoon - kHourMs), death(kNoon - 58'000)}), kNoon);
  merged.take(reply_of("c", -5 * kHourMs, {death(kNoon - 59'000)}), kNoon);  // its clock went wrong afterwards
  EXPECT_EQ(merged.text(), "2027-01-15T07:59:00Z  dead        x is dead\n");
}

TEST(Timeline, RepetitionsStayApartAndNameTheirSide) {
  timeline::Timeline merged;
  merged.take(reply_of("a", 0, {death(kNoon - 1000)}), kNoon);
  merged.take(reply_of("b", 0, {death(kNoon - 9000), death(kNoon)}), kNoon);
  EXPECT_EQ(merged.text(), "2027-01-15T07:59:51Z  dead        x is dead (seen by b)\n2027-01-15T07:59:59Z  dead        x is dead\n");
}

TEST(Timeline, WitnessBeatsHearsay) {
  timeline::Event late = failover(kNoon);
  late.hearsay = true;
  late.text = "y is the primary";
  timeline::Timeline merged;
  merged.take(reply_of("a", 0, {late}), kNoon);
  merged.take(reply_of("b", 0, {failover(kNoon - kHourMs)}), kNoon);
  ASSERT_EQ(merged.happenings().size(), 1U);
  EXPECT_EQ(merged.happenings()[0].event, failover(kNoon - kHourMs));
}

TEST(Timeline, KnownJournalStaysAndOtherRepliesAreRefused) {
  timeline::Timeline merged;
  merged.take(reply_of("a", 0, {death(kNoon)}), kNoon);
  EXPECT_EQ(merged.request().args.back(), "ra");
  EXPECT_TRUE(only_reads(merged.request()));
  EXPECT_TRUE(merged.take(reply_of("a", 0, {}), kNoon));
  EXPECT_FALSE(merged.take({64, "fluxpgd does not know the verb"}, kNoon));
  EXPECT_FALSE(merged.take({0, "[]"}, kNoon));
  EXPECT_EQ(merged.happenings().size(), 1U);
}

TEST(Since, NeedsNumbersWithUnits) {
  EXPECT_EQ(cli::age_from_text("1h30m"), minutes(90));
  EXPECT_EQ(cli::age_from_text("99999999999999w"), timeline::kAllEvents);
  for (const char* text : {"", "12", "h", "-1h", "1.5h", "1y", "yesterday"}) EXPECT_FALSE(cli::age_from_text(text)) << text;
}

}  // namespace
}  // namespace fluxpg::daemon::events
