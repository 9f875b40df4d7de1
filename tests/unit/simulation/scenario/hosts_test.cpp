#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "simulation/scenario/parse.hpp"
#include "tests/support/paths.hpp"

namespace fluxpg::scenario {
namespace {

Expected<Scenario, std::string> with_lines(const std::string& lines) {
  return parse(lines + "\nlasts: 5m\nnever: [{that: {voters: 0}}]\n", "f.yaml");
}

TEST(ScenarioHosts, AllFieldsAreRead) {
  const auto read = with_lines(
      "runs: real\nhosts: flux\nround_trip: 60ms\ndisk: 3GB\ndatabase: 500MB\nbackups: true\nvariables: [A=b=c]\nsettled: 0s\n"
      "processor: 20%\n"
      "faults: [{at: 1s, fault: postgres-hangs, on: primary, with: walwriter}]");
  ASSERT_TRUE(read) << read.error();
  EXPECT_EQ(read->hosts, (Hosts{true, milliseconds(60), 3072, 500, 20, true}));
  EXPECT_EQ(read->variables, Names{"A=b=c"});
  EXPECT_EQ(read->settled, Duration{});
  EXPECT_EQ(read->steps.at(0).fault.with, "walwriter");
}

TEST(ScenarioHosts, MistakesGetOneSentence) {
  const std::pair<const char*, const char*> mistakes[] = {
      {"runs: real\nhosts: cloud", "unknown hosts 'cloud'; known: bridge, flux"},
      {"runs: real\nprocessor: 0.2", "'0.2' is not a share of a core from 1% to 100%"},
      {"runs: sim\nhosts: flux", "'hosts' is for containers"},
      {"runs: real\ndisk: 2", "'2' is not a size"},
      {"runs: real\ndatabase: 0GB", "'0GB' is not a size"},
      {"runs: real\ndatabase: 1GB\nfounded: false", "'database' needs a cluster"},
      {"runs: real\nvariables: A", "'A' is not NAME=VALUE"},
      {"runs: real\nfaults: [{at: 1s, fault: disk-hangs, on: all}]", "'disk-hangs' needs 'disk: SIZE' or 'hosts: flux'"},
      {"runs: real\nfaults: [{at: 1s, fault: router-rewrites, on: all}]", "'router-rewrites' needs 'hosts: flux'"},
      {"runs: sim\nfaults: [{at: 1s, fault: app-renewed, on: all}]", "'app-renewed' needs containers"},
      {"runs: real\nfaults: [{at: 1s, fault: file-damaged, on: all}]", "the key 'with' is missing"},
      {"runs: real\nfaults: [{at: 1s, fault: deaf, on: all, with: x}]", "'deaf' takes no 'with'"},
  };
  for (const auto& [lines, sentence] : mistakes) {
    const auto read = with_lines(lines);
    EXPECT_THAT(read ? "no error" : read.error(), testing::HasSubstr(sentence));
  }
}

// The simulator's tests read all other files.
TEST(ScenarioHosts, FilesForContainersAloneAreValid) {
  for (const std::string& folder : {in_repository("simulation/scenario/files"), in_repository("tests/bench/failovers")}) {
    int files = 0;
    for (const auto& file : std::filesystem::recursive_directory_iterator(folder)) {
      if (file.path().extension() != ".yaml") continue;
      std::ostringstream yaml;
      yaml << std::ifstream(file.path()).rdbuf();
      if (yaml.str().find("\nruns: [real]") == std::string::npos) continue;
      const auto read = load(file.path());
      EXPECT_TRUE(read) << read.error();
      ++files;
    }
    EXPECT_GT(files, 0);
  }
}

}  // namespace
}  // namespace fluxpg::scenario
