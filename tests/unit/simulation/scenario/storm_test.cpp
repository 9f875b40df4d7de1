#include "simulation/scenario/storm.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "simulation/scenario/parse.hpp"

namespace fluxpg::scenario {

TEST(Storm, EachRoundIsAScenarioWhoseFaultsOverlap) {
  std::set<std::string> texts;
  for (std::size_t round = 1; round <= 200; ++round) {
    const std::string text = storm_round(7, round, 3);
    EXPECT_EQ(text, storm_round(7, round, 3));
    texts.insert(text.substr(text.find("faults:")));
    const auto parsed = parse(text, "storm.yaml");
    ASSERT_TRUE(parsed) << parsed.error() << "\n" << text;
    ASSERT_EQ(parsed->steps.size(), 3U);
    EXPECT_LE(std::ranges::count(parsed->steps, "disk-lost", [](const Step& step) { return step.fault.name; }), 1);
    for (const Step& one : parsed->steps) {
      for (const Step& other : parsed->steps) EXPECT_LT(other.since.wait, one.since.wait + one.fault.lasts.value_or(minutes(1))) << text;
    }
  }
  EXPECT_EQ(texts.size(), 200U);
}

}  // namespace fluxpg::scenario
