#include "discovery/listing.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace fluxpg::discovery {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const std::string kA = "198.18.0.11", kB = "198.18.0.12", kC = "198.18.0.13", kD = "198.18.0.14", kE = "198.18.0.15";

Now at(Duration since_boot) {
  Now now;
  now.boot = TimePoint(minutes(100) + since_boot);
  return now;
}

// Feeds answers to a Listing at given seconds.
struct Story {
  Listing listing{ListingConfig{}};
  Now now = at(seconds(0));

  void good(int second, const std::string& backend, const std::vector<std::string>& addresses, std::size_t unreadable = 0) {
    now = at(seconds(second));
    Good answer{backend, {}, {}, unreadable};
    for (const auto& address : addresses) answer.rows.push_back({address, 16127});
    listing.handle(now, answer);
  }
  void bad(int second, Fault fault) {
    now = at(seconds(second));
    listing.handle(now, Bad{"b", fault, "as told."});
  }
  Presence of(const std::string& address) const { return listing.presence(now, address); }
};

TEST(Listing, UnknownBeforeFirstValidAnswer) {
  Story s;
  EXPECT_EQ(s.of(kA), Presence::kUnknown);
  EXPECT_EQ(s.listing.absent_since(s.now, kA), std::nullopt);
  EXPECT_FALSE(s.listing.has_good_answer());
  s.bad(0, Fault::kTimeout);
  EXPECT_EQ(s.listing.describe(s.now, kA), "unknown: no good answer yet (timeout: as told.)");
}

TEST(Listing, UnlistedAfterWindowAndEnoughAnswers) {
  Story s;
  s.good(0, "b", {kA, kB, kC});
  EXPECT_EQ(s.of(kC), Presence::kListed);
  s.good(50, "b", {kA, kB});
  s.good(109, "b", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kUnknown) << "one second too early";
  s.good(110, "b", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kUnlisted);
  EXPECT_EQ(s.listing.absent_since(s.now, kC), at(seconds(50)).boot);
  EXPECT_EQ(s.listing.describe(s.now, kC), "missing in 3 answers of 1 backend for 60 s");
  EXPECT_EQ(s.of(kA), Presence::kListed);
}

// If a backend fails for ten seconds while a node reboots, that must not count as an absence of a
// minute.
TEST(Listing, AbsenceStartsWithFirstAnswerWithoutAddress) {
  Story s;
  s.good(0, "b1", {kA, kB, kC});
  for (int t = 55; t <= 65; t += 2) s.good(t, t % 4 == 1 ? "b2" : "b3", {kA, kB});
  EXPECT_NE(s.of(kC), Presence::kUnlisted) << "listed 65 s ago, missing for 10 s";
  EXPECT_EQ(s.listing.absent_since(s.now, kC), std::nullopt) << "b1 still lists it";
}

TEST(Listing, OneAnswerIsNeverEnough) {
  Story s;
  s.good(0, "b", {kA, kB, kC});
  s.good(200, "b", {kA, kB});
  s.bad(290, Fault::kTimeout);
  EXPECT_EQ(s.of(kC), Presence::kUnknown);
  EXPECT_EQ(s.listing.describe(s.now, kC),
            "missing in 1 answer of 1 backend for 90 s; counts as unlisted after 60 s and 2 answers of 1 backend");
}

TEST(Listing, AbsenceEndsAtLastValidAnswer) {
  Story s;
  s.good(0, "b", {kA, kB, kC});
  for (const int t : {50, 80, 109}) s.good(t, "b", {kA, kB});
  s.bad(200, Fault::kTimeout);
  EXPECT_EQ(s.of(kC), Presence::kUnknown) << "three answers in 59 s, and none since";
}

TEST(Listing, NeedsTwoBackendsIfTwoAnswer) {
  Story s;
  s.good(0, "b1", {kA, kB, kC});
  s.good(1, "b2", {kA, kB, kC});
  for (int t = 10; t <= 290; t += 10) s.good(t, "b1", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kListed) << "one backend alone";
  s.good(291, "b2", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kUnlisted);
}

TEST(Listing, OneBackendIsEnoughIfOnlyOneAnswers) {
  Story s;
  s.good(0, "gone", {kA, kB, kC});
  for (int t = 10; t <= 300; t += 10) s.good(t, "b", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kListed);
  s.good(301, "b", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kUnlisted);
}

// With a hundred backends behind one name, most of them are not asked again within the absence
// window.
TEST(Listing, OldAnswerOfOneBackendDoesNotEndAbsence) {
  Story s;
  s.good(0, "b1", {kA, kB, kC});
  s.good(30, "b2", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kListed);
  s.good(34, "b3", {kA, kB});
  s.good(93, "b4", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kListed);
  s.good(94, "b5", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kUnlisted);
  s.good(95, "b6", {kA, kB, kC});
  EXPECT_EQ(s.of(kC), Presence::kListed) << "one backend that still lists it ends the absence";
}

// One backend lacks the address for longer than the others. Between its answer and the next one,
// the others may have listed it again.
TEST(Listing, WindowStartsWhenSecondBackendConfirms) {
  Story s;
  s.good(0, "b1", {kA, kB, kC});
  s.good(1, "b2", {kA, kB, kC});
  s.good(10, "b1", {kA, kB});
  for (int t = 60; t < 120; t += 10) s.good(t, t % 20 == 0 ? "b2" : "b1", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kUnknown) << "both lack it for 50 s";
  s.good(120, "b1", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kUnlisted);
}

TEST(Listing, FaultyAnswersUnlistNoAddress) {
  Story s;
  s.good(0, "b", {kA});
  for (int t = 1; t < 1000; ++t) s.bad(t, t % 2 ? Fault::kEmpty : Fault::kTimeout);
  EXPECT_EQ(s.of(kA), Presence::kUnknown) << "no answers for long: unknown, not unlisted";
  EXPECT_EQ(s.listing.faults().at(Fault::kEmpty), 500U);
  EXPECT_EQ(s.listing.faults().at(Fault::kTimeout), 499U);
  EXPECT_EQ(s.listing.good_answers(), 1U);
  EXPECT_THAT(s.listing.describe(s.now, kA), HasSubstr("the last good answer is 999 s old (empty: as told.)"));
}

TEST(Listing, UnconfirmedAbsenceEnds) {
  Story s;
  s.good(0, "b", {kA, kB, kC});
  s.good(5, "b", {kA, kB});
  s.good(65, "b", {kA, kB});
  s.bad(365, Fault::kTimeout);
  EXPECT_EQ(s.of(kC), Presence::kUnlisted);
  s.bad(366, Fault::kTimeout);
  EXPECT_EQ(s.of(kC), Presence::kUnknown);
}

TEST(Listing, SilenceRestartsCounting) {
  Story s;
  s.good(0, "b", {kA, kB, kC});
  s.bad(100, Fault::kUnreachable);
  s.good(1000, "b", {kA, kB});
  s.good(1005, "b", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kUnknown) << "two answers in five seconds after an outage";
  EXPECT_EQ(s.of(kD), Presence::kUnknown) << "nor is an address that no answer ever had";
  s.good(1060, "b", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kUnlisted);
  EXPECT_EQ(s.of(kD), Presence::kUnlisted);
}

TEST(Listing, ListedAddressEndsAbsence) {
  Story s;
  s.good(0, "b", {kA, kB, kC});
  s.good(40, "b", {kA, kB});
  s.good(50, "b", {kA, kB, kC});
  s.good(70, "b", {kA, kB});
  s.good(129, "b", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kUnknown);
  s.good(130, "b", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kUnlisted);
  s.good(140, "b", {kA, kB, kC});
  EXPECT_EQ(s.of(kC), Presence::kListed);
  EXPECT_EQ(s.listing.absent_since(s.now, kC), std::nullopt);
}

TEST(Listing, AnswerWithoutMostAddressesCountsHalf) {
  Story s;
  s.good(0, "b", {kA, kB, kC});
  s.good(5, "b", {kA});
  s.good(60, "b", {kA});
  s.good(65, "b", {kA});
  EXPECT_EQ(s.of(kC), Presence::kUnknown) << "three halves are not two";
  EXPECT_THAT(s.listing.describe(s.now, kC), HasSubstr("counts half"));
  s.good(70, "b", {kA});
  EXPECT_EQ(s.of(kC), Presence::kUnlisted);
}

TEST(Listing, AnswerWithHalfOfAddressesCountsFully) {
  Story s;
  s.good(0, "b", {kA, kB});
  s.good(5, "b", {kA});
  s.good(65, "b", {kA});
  EXPECT_EQ(s.of(kB), Presence::kUnlisted);
}

TEST(Listing, NeverListedAddressBecomesUnlisted) {
  Story s;
  s.good(0, "b1", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kUnknown);
  s.good(30, "b2", {kA, kB});
  s.good(59, "b1", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kUnknown);
  s.good(60, "b1", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kUnlisted);
  EXPECT_EQ(s.listing.absent_since(s.now, kC), at(seconds(0)).boot);
}

TEST(Listing, AbsenceBeforeMoveDoesNotCount) {
  Story s;
  for (int t = 0; t <= 100; t += 10) s.good(t, "b", {kA, kB});
  s.listing.expect(at(seconds(105)), kC);
  EXPECT_NE(s.of(kC), Presence::kUnlisted);
  s.good(110, "b", {kA, kB});
  s.good(169, "b", {kA, kB});
  EXPECT_NE(s.of(kC), Presence::kUnlisted);
  EXPECT_THAT(s.listing.listed_within(s.now, minutes(10)), ElementsAre(kA, kB)) << "an expected address is not a listed one";
  s.good(170, "b", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kUnlisted);
}

TEST(Listing, NeverListedAddressNeedsTwoBackends) {
  Story s;
  for (int t = 0; t <= 120; t += 10) s.good(t, "b1", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kUnlisted) << "only one backend is known";
  Story two;
  two.good(0, "b2", {kA, kB, kC});
  for (int t = 10; t <= 120; t += 10) two.good(t, "b1", {kA, kB});
  EXPECT_EQ(two.of(kC), Presence::kListed);
  EXPECT_EQ(two.of(kD), Presence::kUnlisted);
}

TEST(Listing, ListedSinceSurvivesSilenceAndContradiction) {
  Story s;
  s.good(0, "b1", {kA});
  s.good(60, "b2", {kA, kB});
  s.good(120, "b1", {kA});
  s.bad(180, Fault::kTimeout);
  EXPECT_EQ(s.listing.listed_since(kB), at(seconds(60)).boot) << "b2 still names it";
  EXPECT_EQ(s.listing.describe(s.now, kB), "listed by 1 backend for 120 s");
  s.good(240, "b2", {kA});
  EXPECT_EQ(s.listing.listed_since(kB), std::nullopt);
  s.good(300, "b2", {kA, kB});
  EXPECT_EQ(s.listing.listed_since(kB), at(seconds(300)).boot);
}

TEST(Listing, ListedIsUnionOfFreshAnswers) {
  Story s;
  s.good(0, "b1", {kA, kB});
  s.good(10, "b2", {kA, kC});
  EXPECT_THAT(s.listing.listed(s.now), ElementsAre(kA, kB, kC));
  s.good(20, "b1", {kA});
  EXPECT_THAT(s.listing.listed(s.now), ElementsAre(kA, kC));
  EXPECT_THAT(s.listing.listed_within(s.now, minutes(10)), ElementsAre(kA, kB, kC));
  s.good(601, "b1", {kA});
  EXPECT_THAT(s.listing.listed_within(s.now, minutes(10)), ElementsAre(kA, kC));
  EXPECT_THAT(s.listing.listed(at(seconds(1000))), IsEmpty());
}

TEST(Listing, ForgottenAddressIsNotUnlisted) {
  ListingConfig config;
  config.max_addresses = 3;
  config.max_backends = 2;
  Listing listing(config);
  const auto good = [&](int second, const std::string& backend, const std::vector<std::string>& addresses) {
    Good answer{backend, {}};
    for (const auto& address : addresses) answer.rows.push_back({address, 16127});
    listing.handle(at(seconds(second)), answer);
  };
  good(0, "b0", {kA, kB, kC});
  good(200, "b1", {kA, kB, kC});
  good(205, "b2", {kA, kD, kE});  // B and C are forgotten here
  good(206, "b3", {kA, kD, kE});
  EXPECT_THAT(listing.listed_within(at(seconds(206)), minutes(60)), ElementsAre(kA, kD, kE));
  EXPECT_EQ(listing.presence(at(seconds(206)), kB), Presence::kUnknown) << "it was listed six seconds ago";
  good(264, "b4", {kA, kD, kE});
  EXPECT_NE(listing.presence(at(seconds(264)), kB), Presence::kUnlisted) << "missing for 59 s";
  good(265, "b4", {kA, kD, kE});
  EXPECT_EQ(listing.presence(at(seconds(265)), kB), Presence::kUnlisted);
}

TEST(Listing, UnreadableRowMayNameAMissingAddress) {
  Story s;
  s.good(0, "b", {kA, kB, kC});
  for (int t = 60; t <= 600; t += 60) s.good(t, "b", {kA, kB}, 1);
  EXPECT_EQ(s.of(kA), Presence::kListed);
  EXPECT_EQ(s.of(kC), Presence::kUnknown);
  EXPECT_EQ(s.of(kD), Presence::kUnknown) << "a node that was never listed may have that row, too";
  EXPECT_THAT(s.listing.describe(s.now, kC), HasSubstr("a row without a valid address"));
  s.good(610, "b", {kA, kB});
  s.good(659, "b", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kUnknown) << "the window starts with the last unreadable row";
  s.good(660, "b", {kA, kB});
  EXPECT_EQ(s.of(kC), Presence::kUnlisted);
}

TEST(Listing, UnreadableRowBesideAnAddressIsNotItsRow) {
  Story s;
  s.good(0, "b", {kA, kB, kC}, 1);
  s.good(60, "b", {kA, kB}, 1);
  s.good(120, "b", {kA, kB}, 1);
  EXPECT_EQ(s.of(kC), Presence::kUnlisted);
  s.good(130, "b", {kA}, 2);
  s.good(140, "b", {kA}, 1);
  s.good(150, "b", {kA}, 2);
  s.good(200, "b", {kA}, 1);
  EXPECT_EQ(s.of(kB), Presence::kUnknown) << "the second row may be its own";
}

TEST(Listing, UnreadableRowOutlastsNoRowOfADeadHost) {
  Story s;
  s.good(0, "b", {kA, kB, kC});
  for (int minute = 1; minute <= 125; ++minute) s.good(60 * minute, "b", {kA, kB}, 1);
  EXPECT_EQ(s.of(kC), Presence::kUnknown);
  s.good(60 * 126, "b", {kA, kB}, 1);
  EXPECT_EQ(s.of(kC), Presence::kUnlisted);
  EXPECT_TRUE(s.listing.can_detect_absence(s.now));
}

TEST(Listing, SameAnswersGiveSameResult) {
  const auto tell = [] {
    Story s;
    s.good(0, "b1", {kC, kA, kB});
    s.good(60, "b2", {kB});
    s.bad(70, Fault::kShape);
    return s.listing.describe(s.now, kA) + s.listing.describe(s.now, kC);
  };
  EXPECT_EQ(tell(), tell());
}

}  // namespace
}  // namespace fluxpg::discovery
