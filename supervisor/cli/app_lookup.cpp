#include "supervisor/cli/app_lookup.hpp"

#include <curl/curl.h>

#include <memory>

#include "discovery/poll.hpp"
#include "supervisor/daemon/config/advice.hpp"

namespace fluxpg::cli {

namespace {

constexpr Duration kApiDeadline = seconds(8);  // for each request, as in the daemon
constexpr int kAttempts = 2;                   // another backend may answer the next one

// Stores a part of the answer for libcurl. A result below `count` makes libcurl stop the transfer.
std::size_t append(char* data, std::size_t, std::size_t count, void* body) {
  std::string& text = *static_cast<std::string*>(body);
  if (text.size() + count > discovery::ParseLimits{}.max_bytes)
    return 0;
  text.append(data, count);
  return count;
}

discovery::Answer locations(const std::string& app, const std::string& api_url) {
  for (int attempt = 1;; ++attempt) {
    const http::Result result =
        http_get(discovery::question_url(api_url, "location", app), kApiDeadline);
    discovery::Answer answer = discovery::answer_of(result, app, api_url, {});
    if (std::holds_alternative<discovery::Good>(answer) || attempt == kAttempts)
      return answer;
  }
}

}  // namespace

// Uses libcurl directly. http::Client needs an event loop, and this program has none.
http::Result http_get(const std::string& url, Duration deadline) {
  const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> easy(curl_easy_init(),
                                                                 &curl_easy_cleanup);
  http::Response response;
  curl_easy_setopt(easy.get(), CURLOPT_URL, url.c_str());
  curl_easy_setopt(easy.get(), CURLOPT_TIMEOUT_MS, static_cast<long>(to_ms(deadline)));
  curl_easy_setopt(easy.get(), CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(easy.get(), CURLOPT_WRITEFUNCTION, &append);
  curl_easy_setopt(easy.get(), CURLOPT_WRITEDATA, &response.body);
  if (const CURLcode code = curl_easy_perform(easy.get()); code != CURLE_OK) {
    const auto kind = code == CURLE_OPERATION_TIMEDOUT ? http::ErrorKind::kTimeout
                                                       : http::ErrorKind::kUnreachable;
    return unexpected(http::Error{kind, curl_easy_strerror(code)});
  }
  long status = 0;
  curl_easy_getinfo(easy.get(), CURLINFO_RESPONSE_CODE, &status);
  response.status = static_cast<int>(status);
  curl_header* date = nullptr;
  if (curl_easy_header(easy.get(), "Date", 0, CURLH_HEADER, -1, &date) == CURLHE_OK)
    response.headers["date"] = date->value;
  return response;
}

std::string ask_specification(const std::string& app, const std::string& api_url) {
  for (int attempt = 1; attempt <= kAttempts; ++attempt) {
    const http::Result answer =
        http_get(discovery::question_url(api_url, "appspecifications", app), kApiDeadline);
    if (answer && discovery::parse_instances(app, api_url, answer->status, answer->body))
      return answer->body;
  }
  return "";
}

Expected<std::vector<Endpoint>, std::string> find_nodes(const std::string& app,
                                                        const std::string& api_url,
                                                        std::uint16_t port) {
  const discovery::Answer answer = locations(app, api_url);
  if (const auto* bad = std::get_if<discovery::Bad>(&answer)) {
    if (bad->fault == discovery::Fault::kEmpty)
      return unexpected("The Flux API lists no node of the app " + app + ".");
    return unexpected("The Flux API does not tell where the app " + app + " runs: " + bad->detail +
                      ".");
  }
  if (port == 0)
    port = daemon::specified_ports(ask_specification(app, api_url)).gossip;
  if (port == 0)
    port = gossip::Ports{}.gossip;
  std::vector<Endpoint> nodes;
  for (const discovery::Row& row : std::get<discovery::Good>(answer).rows)
    nodes.push_back({row.address, port});
  return nodes;
}

}  // namespace fluxpg::cli
