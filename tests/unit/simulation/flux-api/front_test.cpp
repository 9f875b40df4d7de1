// The mock's HTTP server: its routes, and faults of the transport.
#include "simulation/flux-api/front.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <thread>

#include "base/http/client.hpp"
#include "simulation/flux-api/holds.hpp"

namespace fluxpg::flux_api {
namespace {

using testing::HasSubstr;

class FrontTest : public testing::Test {
 protected:
  void SetUp() override {
    const auto port = front_->listen("127.0.0.1", 0);
    ASSERT_TRUE(port) << port.error();
    port_ = *port;
    ASSERT_EQ(put("/_mock/state", R"({"apps":{"orders-db":{"rows":[{"ip":"198.18.0.11"}]}}})"), 200);
  }
  http::Result send(const std::string& method, const std::string& path, const std::string& body, Duration deadline = seconds(30)) const {
    http::Request request;
    request.method = method;
    request.url = "http://127.0.0.1:" + std::to_string(port_) + path;
    request.body = body;
    request.deadline = deadline;
    http::Client client;
    http::Result result;
    client.start(request, [&](http::Result ended) { result = std::move(ended); });
    client.run_until_idle();
    return result;
  }
  http::Response get(const std::string& path) const { return send("GET", path, "").value(); }
  int put(const std::string& path, const std::string& body) const { return send("PUT", path, body).value().status; }
  http::Response ask() const { return get("/apps/location/orders-db"); }
  // For requests that must not get a complete answer.
  http::ErrorKind failure(Duration deadline = milliseconds(300)) const {
    const http::Result result = send("GET", "/apps/location/orders-db", "", deadline);
    EXPECT_FALSE(result);
    return result.error_or(http::Error{http::ErrorKind::kTls, ""}).kind;
  }

  std::optional<Front> front_{std::in_place, Model(2)};
  std::uint16_t port_ = 0;
};

TEST_F(FrontTest, BackendsTakeTurns) {
  EXPECT_EQ(ask().headers["fluxnode"], "server0_192.0.2.1");
  EXPECT_EQ(ask().headers["fluxnode"], "server1_192.0.2.2");
  EXPECT_THAT(ask().body, HasSubstr("198.18.0.11"));
  EXPECT_THAT(get("/apps/appspecifications/orders-db").body, HasSubstr("\"instances\":3"));
  EXPECT_THAT(get("/apps/permanentmessages?appname=orders-db").body, HasSubstr("appregister"));
}

TEST_F(FrontTest, ServesHealthAndState) {
  EXPECT_EQ(get("/_mock/health").status, 200);
  EXPECT_THAT(get("/_mock/state").body, HasSubstr(R"({"apps":{"orders-db":)"));
  EXPECT_EQ(get("/apps/nothing").status, 404);
}

TEST_F(FrontTest, BadBodyGivesOneSentence) {
  const auto refused = send("PUT", "/_mock/fault", R"({"mode":"odd"})");
  EXPECT_EQ(refused->status, 400);
  EXPECT_THAT(refused->body, HasSubstr("\"mode\" must be one of"));
  EXPECT_EQ(put("/_mock/backends/2/state", R"({"apps":{}})"), 400);
  EXPECT_EQ(put("/_mock/backends/1/state", R"({"apps":{}})"), 200);
  EXPECT_EQ(put("/_mock/state", std::string((16 << 20) + 1, ' ')), 413);
}

TEST_F(FrontTest, AcceptsTenThousandRows) {
  std::string rows;
  for (int i = 0; i < 10'000; ++i) rows += (i ? "," : "") + std::string(R"({"ip":"10.0.0.1"})");
  EXPECT_EQ(put("/_mock/state", R"({"apps":{"orders-db":{"rows":[)" + rows + "]}}}"), 200);
}

TEST_F(FrontTest, RedirectsToItself) {
  ASSERT_EQ(put("/_mock/fault", R"({"mode":"redirect"})"), 200);
  EXPECT_EQ(ask().status, 302);
  EXPECT_EQ(ask().headers["location"], "/apps/location/orders-db");
}

TEST_F(FrontTest, HangingRequestDoesNotBlockOthers) {
  ASSERT_EQ(put("/_mock/fault", R"({"mode":"hang","backend":0})"), 200);
  EXPECT_EQ(failure(), http::ErrorKind::kTimeout);
  const auto taken = [this] { return get("/_mock/state").body.find("\"requests\":1") != std::string::npos; };
  // The server must have counted the first request, or the next one would hang, too.
  while (!taken()) std::this_thread::yield();
  EXPECT_EQ(ask().status, 200) << "the other backend";
}

TEST_F(FrontTest, SlowModeDelaysTheBody) {
  ASSERT_EQ(put("/_mock/fault", R"({"mode":"slow"})"), 200);
  const http::Result result = send("HEAD", "/apps/location/orders-db", "");
  EXPECT_EQ(result.value().status, 200) << "only the body is slow";
  EXPECT_EQ(failure(milliseconds(2500)), http::ErrorKind::kTimeout);
}

TEST_F(FrontTest, HugeAnswerIsStreamed) {
  ASSERT_EQ(put("/_mock/fault", R"({"mode":"huge"})"), 200);
  http::Request request;
  request.url = "http://127.0.0.1:" + std::to_string(port_) + "/apps/location/orders-db";
  request.max_body = 200'000'000;
  request.deadline = seconds(60);
  http::Client client;
  std::size_t heard = 0;
  client.start(request, [&](const http::Result& result) {
    ASSERT_TRUE(result) << result.error().message;
    heard = result->body.size();
  });
  client.run_until_idle();
  EXPECT_EQ(heard, 200'000'000U);
}

TEST_F(FrontTest, StopsAtOnceWithOpenConnections) {
  ASSERT_EQ(put("/_mock/fault", R"({"mode":"hang"})"), 200);
  EXPECT_EQ(failure(), http::ErrorKind::kTimeout);
  front_.reset();
  EXPECT_EQ(failure(), http::ErrorKind::kUnreachable);
}

TEST_F(FrontTest, PortInUseIsRefused) {
  Front second(Model(1));
  const auto port = second.listen("127.0.0.1", port_);
  ASSERT_FALSE(port);
  EXPECT_THAT(port.error(), HasSubstr("Cannot listen on 127.0.0.1:" + std::to_string(port_)));
}

TEST(Holds, OldestIsClosedIfTooMany) {
  Holds holds(2, minutes(10));
  const auto first = holds.begin();
  const auto second = holds.begin();
  const auto third = holds.begin();
  EXPECT_FALSE(holds.wait(first, minutes(1)));
  EXPECT_TRUE(holds.wait(second, milliseconds(1)));
  EXPECT_TRUE(holds.wait(third, milliseconds(1)));
}

TEST(Holds, EndAfterTimeLimit) {
  Holds holds(2, milliseconds(2));
  EXPECT_FALSE(holds.wait(holds.begin(), minutes(1)));
  Holds longer(2, minutes(10));
  const auto hold = longer.begin();
  longer.end();
  EXPECT_FALSE(longer.wait(hold, minutes(1)));
}

}  // namespace
}  // namespace fluxpg::flux_api
