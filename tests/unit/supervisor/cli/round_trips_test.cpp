// Lists the round trips of a router that the test plays.
#include "supervisor/cli/round_trips.hpp"

#include <gmock/gmock.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <filesystem>
#include <thread>

#include "base/descriptor.hpp"
#include "tests/golden/golden.hpp"
#include "tests/unit/supervisor/daemon/os/scratch.hpp"

namespace fluxpg::cli {
namespace {

using ::testing::HasSubstr;

constexpr const char* kRoutersList =
    "1520\n"
    "1204\twrites\tit writes or locks rows\twiki\tUPDATE page SET page_touched = ?, page_links_updated = ?, page_latest = ? "
    "WHERE page_id = ? AND page_latest = ?\n"
    "310\tmoved\tits transaction has moved to the primary\twiki\tCOMMIT\n"
    "2\tno-lease\tthe node has no lease\twiki\t(login)\n";

class RoundTripList : public ::testing::Test {
 protected:
  RoundTripList() { std::ofstream{paths.mark}; }

  std::string printed(bool json = false) const {
    const std::string status = R"({"app":"a","self":"2","cluster_id":"","health":"","evictions":"","voters":3,"voters_live":3,)"
                               R"("problems":[],"members":[{"node_id":"2","name":"node-198-18-0-12","address":"","gossip":"alive",)"
                               R"("etcd":{"role":"voter"},"note":"","postgres":")" +
                               role + "\"}]}";
    const Ask daemon = [&status](const daemon::StatusRequest&) { return daemon::StatusReply{0, status}; };
    const auto text = list_round_trips(daemon, {"round-trips", {}, json}, paths);
    return text ? *text : "exit " + std::to_string(text.error().exit) + ": " + text.error().sentence;
  }

  std::string printed_for(const std::string& answer, bool json = false) const {
    std::filesystem::remove(paths.console);
    const Descriptor listener(::socket(AF_UNIX, SOCK_STREAM, 0));
    sockaddr_un address{AF_UNIX, {}};
    paths.console.copy(address.sun_path, sizeof(address.sun_path) - 1);
    EXPECT_EQ(::bind(listener.get(), reinterpret_cast<const sockaddr*>(&address), sizeof(address)), 0);
    EXPECT_EQ(::listen(listener.get(), 1), 0);
    const std::jthread router([&] {
      const Descriptor client(::accept(listener.get(), nullptr, nullptr));
      char question[64] = {};
      ::recv(client.get(), question, sizeof(question) - 1, 0);
      EXPECT_STREQ(question, "round-trips\n");
      for (const char byte : answer) ::send(client.get(), &byte, 1, MSG_NOSIGNAL);
    });
    std::string text = printed(json);
    ::shutdown(listener.get(), SHUT_RDWR);  // ends the thread if nobody has asked
    return text;
  }

  test::Scratch scratch;
  RouterPaths paths{scratch / "mark", scratch / "console"};
  std::string role = "replica";
};

TEST_F(RoundTripList, EqualsGoldenFiles) {
  expect_golden("report/round-trips.txt", printed_for(kRoutersList));
  expect_golden("report/round-trips.json", printed_for(kRoutersList, true));
}

TEST_F(RoundTripList, OneSentenceSaysWhyThereIsNone) {
  EXPECT_THAT(printed(), HasSubstr("exit 3: The router of local reads does not answer"));
  EXPECT_THAT(printed_for("0\n"), HasSubstr("No client at the pool of node-198-18-0-12 has waited"));
  role = "primary";
  EXPECT_THAT(printed(), HasSubstr("node-198-18-0-12 runs the primary"));
  std::filesystem::remove(paths.mark);
  EXPECT_THAT(printed(), HasSubstr("LOCAL_READS is off"));
  EXPECT_THAT(printed(true), HasSubstr("\"round_trips\": []"));
}

TEST_F(RoundTripList, BadBytesAreReplaced) {
  for (const bool json : {false, true}) {
    const std::string text = printed_for("2\n1\tc\tr\td\033b\tTABLE \xE4 \xC2\x9B\n1\tc\tr\t\t\n", json);
    EXPECT_THAT(text, HasSubstr("TABLE \xEF\xBF\xBD ?"));
    EXPECT_THAT(text, HasSubstr("d?b"));
  }
}

TEST_F(RoundTripList, MalformedAnswerIsAnError) {
  for (const char* answer : {"", "1\n1\tc\tr\td\tSELE", "1\n1\tc\tr\td\n", "10 2 \n", "1\nmany\tc\tr\td\ts\n"})
    EXPECT_THAT(printed_for(answer), HasSubstr("exit 3: The router's answer")) << answer;
}

}  // namespace
}  // namespace fluxpg::cli
