#include "base/http/url.hpp"

#include <curl/curl.h>

#include <memory>

#include "base/check.hpp"

namespace fluxpg::http {

namespace {
using CurlText = std::unique_ptr<char, void (*)(void*)>;
}  // namespace

std::string percent_decoded(const std::string& text) {
  int size = 0;
  const CurlText decoded(
      curl_easy_unescape(nullptr, text.c_str(), static_cast<int>(text.size()), &size), curl_free);
  CHECK(decoded != nullptr);
  return {decoded.get(), static_cast<std::size_t>(size)};
}

std::string percent_encoded(const std::string& text) {
  const CurlText encoded(curl_easy_escape(nullptr, text.c_str(), static_cast<int>(text.size())),
                         curl_free);
  CHECK(encoded != nullptr);
  return encoded.get();
}

}  // namespace fluxpg::http
