// Creates requests to Patroni's REST API, and reads its answers.
#pragma once

#include <cstddef>
#include <string>

#include "base/http/client.hpp"
#include "supervisor/daemon/config/config.hpp"

namespace fluxpg::runtime {

constexpr std::size_t kMaxPatroniAnswer = 256 * 1024;

// To this node's own Patroni, past HAProxy. `path` begins with a slash.
http::Request ask_own_patroni(const Settings& settings, const std::string& path, Duration deadline);
// The same as a POST, with the password that Patroni requires for changes.
http::Request tell_own_patroni(const Settings& settings, const std::string& path, std::string body, Duration deadline);
// GET /patroni of another node.
http::Request ask_other_patroni(const Settings& settings, const Endpoint& at, Duration deadline);
// The header of HTTP's basic authentication.
std::string basic_auth(const std::string& user, const std::string& password);

// Empty if the field is missing or not a text. A template, so that this header does not include a
// JSON library.
template <class Json>
std::string text_at(const Json& object, const char* key) {
  const auto found = object.find(key);
  return found != object.end() && found->is_string() ? found->template get<std::string>() : "";
}

}  // namespace fluxpg::runtime
