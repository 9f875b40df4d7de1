#include "supervisor/cli/app_lookup.hpp"

#include <curl/curl.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>

#include "discovery/poll.hpp"
#include "gossip/core/member.hpp"

namespace fluxpg::ctl {

namespace {

constexpr long kDeadlineMs = 8000;  // for each request, as in the daemon
constexpr int kAttempts = 2;        // another backend may answer the next one

// Stores a part of the answer for libcurl. A result below `count` makes libcurl stop the transfer.
std::size_t append(char* data, std::size_t, std::size_t count, void* body) {
  std::string& text = *static_cast<std::string*>(body);
  if (text.size() + count > discovery::ParseLimits{}.max_bytes) return 0;
  text.append(data, count);
  return count;
}

// Uses libcurl directly. http::Client needs an event loop, and this program has none.
http::Result get(const std::string& url) {
  const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> easy(curl_easy_init(), &curl_easy_cleanup);
  http::Response response;
  curl_easy_setopt(easy.get(), CURLOPT_URL, url.c_str());
  curl_easy_setopt(easy.get(), CURLOPT_TIMEOUT_MS, kDeadlineMs);
  curl_easy_setopt(easy.get(), CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(easy.get(), CURLOPT_WRITEFUNCTION, &append);
  curl_easy_setopt(easy.get(), CURLOPT_WRITEDATA, &response.body);
  if (const CURLcode code = curl_easy_perform(easy.get()); code != CURLE_OK) {
    const auto kind = code == CURLE_OPERATION_TIMEDOUT ? http::ErrorKind::kTimeout : http::ErrorKind::kUnreachable;
    return unexpected(http::Error{kind, curl_easy_strerror(code)});
  }
  long status = 0;
  curl_easy_getinfo(easy.get(), CURLINFO_RESPONSE_CODE, &status);
  response.status = static_cast<int>(status);
  return response;
}

discovery::Answer locations(const std::string& app, const std::string& api_url) {
  for (int attempt = 1;; ++attempt) {
    discovery::Answer answer = discovery::answer_of(get(discovery::question_url(api_url, "location", app)), app, api_url, {});
    if (std::holds_alternative<discovery::Good>(answer) || attempt == kAttempts) return answer;
  }
}

std::uint16_t gossip_port(const std::string& app, const std::string& api_url) {
  const std::uint16_t inside = gossip::Ports{}.gossip;
  for (int attempt = 1; attempt <= kAttempts; ++attempt) {
    const http::Result answer = get(discovery::question_url(api_url, "appspecifications", app));
    if (!answer) continue;
    if (const auto outside = host_port(answer->body, inside)) return *outside;
    if (discovery::parse_instances(app, api_url, answer->status, answer->body)) break;  // it is intact, and names no such port
  }
  return inside;
}

}  // namespace

std::optional<std::uint16_t> host_port(const std::string& specification, std::uint16_t container_port) {
  using nlohmann::json;
  const json answer = json::parse(specification, nullptr, false);
  try {
    for (const json& component : answer.at("data").at("compose")) {
      const auto inside = component.at("containerPorts").get<std::vector<std::uint16_t>>();
      const auto outside = component.at("ports").get<std::vector<std::uint16_t>>();
      for (std::size_t i = 0; i < std::min(inside.size(), outside.size()); ++i) {
        if (inside[i] == container_port) return outside[i];
      }
    }
  } catch (const json::exception&) {  // a specification without components, or an encrypted one
  }
  return std::nullopt;
}

Expected<std::vector<Endpoint>, std::string> find_nodes(const std::string& app, const std::string& api_url, std::uint16_t port) {
  const discovery::Answer answer = locations(app, api_url);
  if (const auto* bad = std::get_if<discovery::Bad>(&answer)) {
    if (bad->fault == discovery::Fault::kEmpty) return unexpected("The Flux API lists no node of the app " + app + ".");
    return unexpected("The Flux API does not tell where the app " + app + " runs: " + bad->detail + ".");
  }
  if (port == 0) port = gossip_port(app, api_url);
  std::vector<Endpoint> nodes;
  for (const discovery::Row& row : std::get<discovery::Good>(answer).rows) nodes.push_back({row.address, port});
  return nodes;
}

}  // namespace fluxpg::ctl
