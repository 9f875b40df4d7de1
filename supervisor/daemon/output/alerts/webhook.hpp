// Writes the request for Slack, Discord, ntfy or a receiver of plain JSON, and reads its result.
#pragma once

#include "base/http/client.hpp"
#include "supervisor/daemon/output/alerts/message.hpp"

namespace fluxpg::daemon::alerts {

struct Webhook {
  enum class Format : std::uint8_t {
    kJson,
    kSlack,
    kDiscord,
    kNtfy
  } format = Format::kJson;
  std::string url;
};
// The URL is a secret, so no error of this file contains a part of it.
Expected<Webhook, std::string> webhook_from(const std::string& url, const std::string& format);

http::Request request_for(const Webhook& webhook, const Message& message, std::int64_t now_ms);

struct Delivery {
  std::string error;  // empty: the webhook took the message
  Duration pause{};   // that it asks for
};
Delivery delivery_of(const http::Result& result);

}  // namespace fluxpg::daemon::alerts
