#include "supervisor/daemon/output/alerts/webhook.hpp"

#include <gmock/gmock.h>

#include "supervisor/daemon/os/plain_text.hpp"

namespace fluxpg::daemon::alerts {
namespace {

http::Request written(const char* format, std::vector<std::string> lines) {
  return request_for(webhook_from("http://hook.test/x", format).value(),
                     {"id", "degraded", "critical", "shop", "a", "shop\nis down", std::move(lines)}, 0);
}

TEST(Webhook, HostChoosesTheFormat) {
  using Format = Webhook::Format;
  for (const auto& [url, format] : std::map<std::string, Format>{{"https://hooks.slack.com/services/x", Format::kSlack},
                                                                 {"HTTPS://Discord.com/api/webhooks/1/x?thread_id=2", Format::kDiscord},
                                                                 {"https://discord.com/api/webhooks/1/x/slack", Format::kSlack},
                                                                 {"https://me:pw@ntfy.example.com:8443/topic", Format::kNtfy},
                                                                 {"https://notslack.com.test/discord.com", Format::kJson}})
    EXPECT_EQ(webhook_from(url, "").value().format, format) << url;
}

TEST(Webhook, ErrorsDoNotQuoteTheUrl) {
  for (const char* url : {"hook.test/s3cret", "ftp://hook.test/s3cret", "http:///s3cret", "http://hook.test/s3cret x"}) {
    const auto webhook = webhook_from(url, "");
    ASSERT_FALSE(webhook) << url;
    EXPECT_EQ(webhook.error().find("s3cret"), std::string::npos);
  }
  EXPECT_FALSE(webhook_from("http://hook.test", "teams"));
  EXPECT_EQ(delivery_of(unexpected(http::Error{http::ErrorKind::kUnreachable, "s3cret"})).error, "the webhook cannot be reached");
  EXPECT_EQ(delivery_of(http::Response{500, {}, "s3cret"}).error, "the webhook answered with HTTP status 500");
}

TEST(Webhook, NameIsNoMentionLinkOrMarkupInAnyFormat) {
  const std::map<std::string, std::string> shown{
      {"@everyone @here <@123> <!channel>", "＠everyone ＠here ＜＠123＞ ＜!channel＞"},
      {"&#64;all #general ~town", "＆＃64;all ＃general ～town"},
      {"[a](b) [c]: d", "[a］(b) [c］: d"},
      {"https://x.test www.x.test tel:1 x.1a", "https：//x․test www․x․test tel：1 x․1a"},
      {"*a* _b_ c__d ||e|| `f` $g$ :h: \\", "＊a＊ ＿b＿ c＿＿d ｜｜e｜｜ 'f' ＄g＄ ：h: ＼"},
      {"at 18:00: node-1 (198.18.0.11:7946) lacks BACKUP_URL... [x-y]", "at 18:00: node-1 (198.18.0.11:7946) lacks BACKUP_URL... [x-y]"}};
  for (const char* format : {"slack", "discord", "ntfy", "json"}) {
    for (const auto& [name, inert] : shown) {
      EXPECT_THAT(written(format, {name}).body, testing::HasSubstr(inert)) << format;
      const http::Request of_app =
          request_for(webhook_from("http://hook.test/x", format).value(), {"id", "test", "info", "shop", "a", name, {}}, 0);
      const std::string whole = of_app.body + of_app.headers.at(of_app.headers.size() - 2);
      EXPECT_THAT(whole, testing::HasSubstr(inert)) << format;
      EXPECT_TRUE(name == inert || whole.find(name) == std::string::npos) << whole;
    }
  }
}

TEST(Webhook, TextStaysText) {
  EXPECT_EQ(written("slack", {"a"}).body, R"({"mrkdwn":false,"text":"shop?is down\na","unfurl_links":false,"unfurl_media":false})");
  EXPECT_EQ(written("discord", {"a"}).body, R"({"allowed_mentions":{"parse":[]},"content":"shop?is down\na","flags":4})");
  const http::Request ntfy = written("ntfy", {"a\xff\x1b"});
  EXPECT_EQ(ntfy.body, "a\xef\xbf\xbd?");
  EXPECT_THAT(ntfy.headers, testing::IsSupersetOf({"Title: shop?is down", "Priority: 5"}));
}

TEST(Webhook, LongMessageFitsEachService) {
  const std::string body = written("ntfy", std::vector<std::string>(50, std::string(5000, 'x'))).body;
  EXPECT_LE(body.size(), 2000U);
  EXPECT_TRUE(body.ends_with("...\nand 47 more"));
  EXPECT_EQ(plain_text("\xc3\xa4\xc3\xa4\xc3\xa4\xc3\xa4", 6), "\xc3\xa4...");
}

TEST(Webhook, RetryAfterIsBounded) {
  for (const auto& [asked, pause] :
       std::map<std::string, int>{{"30", 31}, {"1.5", 2}, {"999999999999", 901}, {"Fri, 25 Dec", 11}, {"-1", 11}})
    EXPECT_EQ(delivery_of(http::Response{429, {{"retry-after", asked}}, ""}).pause, seconds(pause)) << asked;
  EXPECT_EQ(delivery_of(http::Response{204, {}, ""}).error, "");
}

}  // namespace
}  // namespace fluxpg::daemon::alerts
