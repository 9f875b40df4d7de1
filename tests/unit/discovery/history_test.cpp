// The age and the variables of an app, from answers in the form of FluxOS.
#include "discovery/history.hpp"

#include <gtest/gtest.h>

namespace fluxpg::discovery {
namespace {

std::string message(const std::string& type, const std::string& owner, const std::string& timestamp, const std::string& rest = "") {
  return R"({"type":")" + type + R"(","timestamp":)" + timestamp + R"(,"appSpecifications":{"owner":")" + owner + "\"" + rest + "}}";
}

History history(const std::string& messages) { return read_history(R"({"status":"success","data":[)" + messages + "]}"); }

TEST(History, AppIsAsOldAsItsOwnersFirstRegistration) {
  const std::string of_another = message("zelappregister", "x", "1000");
  const std::string first = message("fluxappregister", "a", "2000");
  const std::string again = message("fluxappregister", "a", "4000");
  const std::string sold = message("fluxappupdate", "b", "5000");
  EXPECT_EQ(history(sold + "," + again + "," + of_another + "," + first).registered, wall_from_unix_ms(2000));
}

TEST(History, WrongAnswerHasNoDate) {
  for (const std::string& messages :
       {std::string(), message("fluxappupdate", "a", "1"), message("fluxappregister", "a", "-1"), message("fluxappregister", "a", "\"1\""),
        message("fluxappregister", "a", "18446744073709551615"), std::string("1,null,[]"), std::string("{")})
    EXPECT_EQ(history(messages).registered, std::nullopt) << messages;
  EXPECT_EQ(read_history(R"({"status":"error","data":{"message":"no database"}})").registered, std::nullopt);
}

TEST(History, HasTheVariablesOfAllComponentsAndVersions) {
  const std::string early = message("zelappregister", "a", "1", R"(,"enviromentParameters":["A=1"])");
  const std::string open =
      message("fluxappupdate", "a", "2", R"(,"compose":[{"environmentParameters":["B=2"]},{"environmentParameters":["C=3"]}])");
  const std::string encrypted = message("fluxappupdate", "a", "3", R"(,"compose":[],"enterprise":"c2VjcmV0")");
  EXPECT_EQ(history(early + "," + open + "," + encrypted).variables, (std::vector<std::string>{"A=1", "B=2", "C=3"}));
}

TEST(History, ErrorIsNoSpecification) {
  EXPECT_EQ(read_specification(R"({"status":"error","data":{"name":"Error"}})").name, "");
  EXPECT_EQ(read_specification(R"({"status":"success","data":{"name":"Shop"}})").name, "Shop");
}

}  // namespace
}  // namespace fluxpg::discovery
