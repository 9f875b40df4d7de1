#include "supervisor/daemon/output/alerts/webhook.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "supervisor/daemon/os/plain_text.hpp"
#include "supervisor/daemon/output/report/text.hpp"

namespace fluxpg::daemon::alerts {

namespace {

using Format = Webhook::Format;

constexpr Duration kWebhookDeadline = seconds(10);
constexpr std::uint64_t kUsualPause = 10, kLongestPause = 900;  // seconds
// Discord refuses more than 2000 characters, and ntfy makes an attachment of more than 4096 bytes.
constexpr std::size_t kMessageBytes = 1900;
constexpr std::size_t kLineBytes = 600;
constexpr int kSuppressEmbeds = 1 << 2;

Format format_by_url(const std::string& host, const std::string& path) {
  const auto under = [&host](const std::string& domain) {
    return host == domain || host.ends_with("." + domain);
  };
  if (under("discord.com") || under("discordapp.com"))
    return path.ends_with("/slack") ? Format::kSlack : Format::kDiscord;
  if (under("slack.com") || under("slack-gov.com"))
    return Format::kSlack;
  return host == "ntfy" || host.starts_with("ntfy.") ? Format::kNtfy : Format::kJson;
}

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}
bool is_letter_or_digit(char c) {
  return is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

// True if no chat service gives the character a meaning between these neighbours.
bool is_inert(char before, char c, char after) {
  if (c == '_')
    return is_letter_or_digit(before) && is_letter_or_digit(after);
  if (c == '.' || c == ':' || c == ']') {
    const bool ends_word = after == ' ' || after == '.';
    return ends_word || (is_digit(before) && is_digit(after));
  }
  const bool is_ascii = static_cast<unsigned char>(c) < 0x80;
  return !is_ascii || is_letter_or_digit(c) ||
         std::string_view(" !\"%'()+,-/;=?[").find(c) != std::string_view::npos;
}

// Unicode has a wide form of each ASCII sign, from U+FF01 on. The wide dot still parts host names.
std::string look_alike(char sign) {
  if (sign == '`')
    return "'";
  if (sign == '.')
    return "\u2024";
  const int code = 0xff00 + sign - ' ';
  return {'\xef', static_cast<char>(0x80 | ((code >> 6) & 0x3f)),
          static_cast<char>(0x80 | (code & 0x3f))};
}

// A line has names that users have chosen. Escapes would not do, because the format does not tell
// who reads it: Discord and Mattermost take Slack's format, and Mattermost also our JSON, but both
// ignore `mrkdwn`, and look for mentions and links in the text.
std::string inert_text(const std::string& line) {
  const std::string padded = " " + plain_text(line, kLineBytes) + " ";
  std::string result;
  for (std::size_t at = 1; at + 1 < padded.size(); ++at) {
    const char c = padded[at];
    result += is_inert(padded[at - 1], c, padded[at + 1]) ? std::string(1, c) : look_alike(c);
  }
  return result;
}

// Leaves out whole lines, so that no character is cut in two.
std::string message_text(Format format, const Message& message) {
  std::string text = format == Format::kNtfy ? "" : inert_text(message.title);
  for (std::size_t i = 0; i < message.lines.size(); ++i) {
    const std::string line = inert_text(message.lines[i]);
    if (text.size() + line.size() > kMessageBytes)
      return text + "\nand " + std::to_string(message.lines.size() - i) + " more";
    text += (text.empty() ? "" : "\n") + line;
  }
  return text;
}

nlohmann::json payload(Format format, const Message& message, std::int64_t now_ms) {
  const std::string text = message_text(format, message);
  if (format == Format::kSlack)
    return {{"text", text}, {"mrkdwn", false}, {"unfurl_links", false}, {"unfurl_media", false}};
  if (format == Format::kDiscord)
    return {{"content", text},
            {"allowed_mentions", {{"parse", nlohmann::json::array()}}},
            {"flags", kSuppressEmbeds}};
  return {{"id", message.id},
          {"kind", message.kind},
          {"level", message.level},
          {"app", message.app},
          {"sender", message.sender},
          {"at", report::iso_date(now_ms)},
          {"title", inert_text(message.title)},
          {"text", text},
          {"codes", message.codes},
          {"details", nlohmann::json::parse(message.details)}};
}

}  // namespace

Expected<Webhook, std::string> webhook_from(const std::string& url, const std::string& format) {
  if (url.empty())
    return unexpected("ALERT_WEBHOOK is not set");
  const std::string lower = lower_case(url.substr(0, url.find_first_of("?#")));
  const std::string rest = lower.starts_with("https://") || lower.starts_with("http://")
                               ? lower.substr(lower.find("//") + 2)
                               : "";
  std::string host = rest.substr(0, rest.find('/'));
  host.erase(0, host.rfind('@') + 1);
  host = host.substr(0, host.find(':'));
  if (host.empty() ||
      std::ranges::any_of(url, [](char c) { return static_cast<unsigned char>(c) <= ' '; }))
    return unexpected(
        "ALERT_WEBHOOK must be one URL that begins with https:// or http://, without "
        "spaces or quotes");
  const std::map<std::string, Format> formats{
      {"", format_by_url(host, rest)}, {"auto", format_by_url(host, rest)},
      {"json", Format::kJson},         {"slack", Format::kSlack},
      {"discord", Format::kDiscord},   {"ntfy", Format::kNtfy}};
  const auto found = formats.find(lower_case(format));
  if (found == formats.end())
    return unexpected("ALERT_FORMAT must be slack, discord, ntfy or json");
  return Webhook{found->second, url.substr(0, url.find('#'))};
}

http::Request request_for(const Webhook& webhook, const Message& message, std::int64_t now_ms) {
  http::Request request;
  request.method = "POST";
  request.url = webhook.url;
  request.deadline = kWebhookDeadline;
  const bool discord = webhook.format == Format::kDiscord;
  // A router may have forgotten a kept connection by the next alert. Discord may block agents of
  // another form.
  request.headers = {"Connection: close",
                     discord ? "User-Agent: DiscordBot (fluxpg, 1)" : "User-Agent: fluxpg"};
  // Otherwise Discord also confirms a message that it does not save.
  if (discord && webhook.url.find("wait=") == std::string::npos)
    request.url += webhook.url.find('?') == std::string::npos ? "?wait=true" : "&wait=true";
  if (webhook.format == Format::kNtfy) {
    const std::string priority = message.level == "critical"  ? "5"
                                 : message.level == "warning" ? "4"
                                                              : "3";
    request.headers.insert(request.headers.end(),
                           {"Content-Type: text/plain; charset=utf-8",
                            "Title: " + inert_text(message.title), "Priority: " + priority});
    request.body = message_text(webhook.format, message);
  } else {
    request.headers.emplace_back("Content-Type: application/json");
    request.body = payload(webhook.format, message, now_ms)
                       .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  }
  return request;
}

// libcurl's messages and the answer's body may quote the URL.
Delivery delivery_of(const http::Result& result) {
  if (!result) {
    if (result.error().message.starts_with("Could not resolve"))
      return {"the webhook's host name has no IPv4 address"};
    return {name_of(
        result.error().kind,
        {"the webhook cannot be reached", "the webhook has no valid certificate, or speaks no TLS",
         "the webhook did not answer in time", "the webhook's answer is too large",
         "the webhook gave no complete answer in HTTP"})};
  }
  const int status = result->status;
  if (status / 100 == 2)
    return {};
  Delivery delivery{"the webhook answered with HTTP status " + std::to_string(status)};
  if (status / 100 == 3)
    delivery.error += ", and fluxpg follows no redirect";
  if (status / 100 == 4 && status != 429)
    delivery.error += "; check ALERT_WEBHOOK and ALERT_FORMAT";
  const std::string asked =
      result->headers.contains("retry-after") ? result->headers.at("retry-after") : "";
  if (status == 429 || !asked.empty()) {
    const std::uint64_t whole =
        number_from_decimal(asked.substr(0, asked.find('.'))).value_or(kUsualPause);
    delivery.pause = seconds(static_cast<std::int64_t>(std::min(whole, kLongestPause)) + 1);
  }
  return delivery;
}

}  // namespace fluxpg::daemon::alerts
