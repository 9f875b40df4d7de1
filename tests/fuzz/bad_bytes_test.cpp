// Inputs of the kinds that the fuzzers look for, as unit tests that need no clang.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "supervisor/daemon/config/config.hpp"
#include "supervisor/daemon/config/postgres_settings.hpp"
#include "supervisor/daemon/os/state_file.hpp"
#include "supervisor/daemon/output/status/status_protocol.hpp"
#include "tests/unit/supervisor/daemon/os/scratch.hpp"

namespace fluxpg::daemon {
namespace {

using testing::HasSubstr;

template <class Result>
std::string error_of(const Result& result) {
  return result ? "accepted" : result.error();
}

// The error for a valid state file in which one field has this value. Of two equal keys, the last one counts.
std::string state_error(const std::string& field, const std::string& value) {
  supervisor::NodeState state;
  state.app = "orders";
  state.abandoned_token = "t";  // a node without any past would accept the name of another app
  std::string text = state_to_json(state);
  text.insert(text.rfind('}'), ",\"" + field + "\":" + value);
  return error_of(state_from_json(text, "state.json", "orders"));
}

TEST(BadBytes, ErrorsQuoteNoControlCharacters) {
  const test::Scratch scratch;
  scratch.write("fluxpg.yml", R"("a\nb\e": 1)");
  EXPECT_THAT(error_of(load_settings(scratch / "fluxpg.yml", [](const std::string&) { return std::nullopt; })), HasSubstr("a?b? ("));
  EXPECT_THAT(error_of(postgres_settings("a='b\033c=d")), HasSubstr("\"a='b?c=d\" is not valid"));
  EXPECT_THAT(state_error("app", R"("caf\u00e9\n")"), HasSubstr("the app \"caf\xc3\xa9?\""));
}

TEST(BadBytes, StateRefusesNumbersThatDoNotFit) {
  EXPECT_EQ(state_error("incarnation_limit", "7"), "accepted");
  for (const char* number : {"1e99", "-1", "0.5", "18446744073709551616"})
    EXPECT_THAT(state_error("incarnation_limit", number), HasSubstr("incarnation_limit is not a whole number")) << number;
  EXPECT_THAT(state_error("format", "4294967298"), HasSubstr("format is not a whole number"));
  EXPECT_THAT(state_error("format", "0"), HasSubstr("unknown format 0"));
}

TEST(BadBytes, StateRefusesDeepNesting) {
  const std::string text = R"({"format":1,"recovery":)" + std::string(200'000, '[') + std::string(200'000, ']') + "}";
  EXPECT_THAT(error_of(state_from_json(text, "state.json", "orders")), HasSubstr("nested too deeply"));
}

TEST(BadBytes, StatusRefusesNumbersThatDoNotFit) {
  EXPECT_EQ(request_from_line(R"({"verb":"status","width":5000})").value().width, 400U);
  EXPECT_FALSE(request_from_line(R"({"verb":"status","width":1e99})"));
  EXPECT_FALSE(reply_from_line(R"({"exit":4294967296,"body":""})")) << "would end fluxpgctl with 0";
}

}  // namespace
}  // namespace fluxpg::daemon
