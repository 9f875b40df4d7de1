#include "supervisor/daemon/config/backup_url.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "supervisor/daemon/config/spelling.hpp"

namespace fluxpg::daemon {

namespace {

constexpr std::string_view kScheme = "s3://";
constexpr const char* kForm = "s3://KEY:SECRET@ENDPOINT/BUCKET";

// The text before the first `sign`, and the text after it.
std::pair<std::string, std::string> cut_at(const std::string& text, char sign) {
  const std::size_t at = text.find(sign);
  return {text.substr(0, at), at == std::string::npos ? "" : text.substr(at + 1)};
}

std::optional<std::string> percent_decoded(const std::string& text) {
  std::string result;
  for (std::size_t i = 0; i < text.size(); ++i) {
    auto byte = static_cast<unsigned char>(text[i]);
    if (byte == '%') {
      const std::string digits = text.substr(i + 1, 2);
      if (digits.size() != 2 ||
          std::from_chars(digits.data(), digits.data() + 2, byte, 16).ptr != digits.data() + 2)
        return std::nullopt;
      i += 2;
    }
    if (byte < ' ')
      return std::nullopt;
    result += static_cast<char>(byte);
  }
  return spelling::is_utf8(result) ? std::optional(result) : std::nullopt;
}

// Amazon, Backblaze, OVH and Wasabi name their endpoints s3.REGION.DOMAIN. Most other providers
// accept Amazon's first region.
std::string region_of(const std::string& endpoint) {
  std::vector<std::string> labels = spelling::words(spelling::lower(endpoint), ".");
  std::erase(labels, "dualstack");  // Amazon's endpoints with IPv6
  return labels.size() >= 4 && labels[0] == "s3" ? labels[1] : "us-east-1";
}

// Other programs write s3://BUCKET/PATH, and a URL without its @ has the secret in this place.
// Neither may pass for an endpoint.
bool is_endpoint(const std::string& text) {
  const auto [host, port] = cut_at(text, ':');
  if (port.size() > 5 || port.find_first_not_of("0123456789") != std::string::npos)
    return false;
  return !host.empty() && (!port.empty() || host.find('.') != std::string::npos);
}

// The value as clean_variables() leaves it.
std::string in_clean_form(const std::string& name, const std::string& value) {
  return read_variable(name, environment_of({{name, value}})).value_or(value);
}

// Empty if `option` cannot be the name of one.
std::string variable_of(const std::string& option) {
  std::string name;
  for (const char c : spelling::lower(option)) {
    const bool is_letter = c >= 'a' && c <= 'z';
    if (!is_letter && (c < '0' || c > '9') && c != '-' && c != '_')
      return "";
    name += is_letter ? static_cast<char>(c - 'a' + 'A') : c == '-' ? '_' : c;
  }
  if (name.empty() || name == "URL")
    return "";
  return (name == "REGION" || name == "URI_STYLE" ? "BACKUP_S3_" : "BACKUP_") + name;
}

// The values are still percent-encoded.
Expected<Variables, std::string> parts_of(const std::string& url) {
  if (!spelling::lower(url).starts_with(kScheme))
    return unexpected(std::string("BACKUP_URL must have the form ") + kForm + ".");
  const std::string rest = url.substr(kScheme.size());
  const std::size_t at = rest.rfind('@');  // a secret may contain / and @
  const auto [key, secret] = cut_at(at == std::string::npos ? "" : rest.substr(0, at), ':');
  const auto [place, query] = cut_at(at == std::string::npos ? rest : rest.substr(at + 1), '?');
  const auto [endpoint, inside] = cut_at(place, '/');
  auto [bucket, path] = cut_at(inside, '/');
  if (!is_endpoint(endpoint) || bucket.empty() ||
      (at != std::string::npos && (key.empty() || secret.empty())))
    return unexpected(std::string("BACKUP_URL lacks a part of ") + kForm +
                      ". ENDPOINT is a host such as s3.example.com.");
  Variables parts{
      {"BACKUP_TYPE", "s3"}, {"BACKUP_S3_ENDPOINT", endpoint}, {"BACKUP_S3_BUCKET", bucket}};
  if (!key.empty())
    parts.insert({{"BACKUP_S3_KEY", key}, {"BACKUP_S3_KEY_SECRET", secret}});
  path = spelling::joined(spelling::words(path, "/"), "/");
  if (!path.empty())
    parts["BACKUP_PATH"] = "/" + path;
  for (const std::string& assignment : spelling::words(query, "&")) {
    const auto [option, value] = cut_at(assignment, '=');
    const std::string name = variable_of(option);
    if (name.empty() || value.empty() || !parts.emplace(name, value).second)
      return unexpected(std::string(
          "BACKUP_URL needs options such as ?region=auto&uri-style=path, and each only once."));
  }
  return parts;
}

}  // namespace

Expected<Variables, std::string> variables_of_backup_url(const std::string& url,
                                                         const Variables& beside) {
  auto parts = parts_of(url);
  if (!parts)
    return parts;
  if (beside.contains("BACKUP_PATH"))
    parts->erase("BACKUP_PATH");  // several messages advise to set it
  for (auto& [name, value] : *parts) {
    const auto decoded = percent_decoded(value);
    if (!decoded)
      return unexpected(
          std::string("BACKUP_URL has a control character or a wrong %. Write a % as %25."));
    value = in_clean_form(name, *decoded);
    const auto other = beside.find(name);
    if (other != beside.end() && in_clean_form(name, other->second) != value)
      return unexpected("BACKUP_URL and " + name + " differ: remove one of them.");
  }
  if (!beside.contains("BACKUP_S3_REGION"))
    parts->emplace("BACKUP_S3_REGION", region_of(parts->at("BACKUP_S3_ENDPOINT")));
  return parts;
}

}  // namespace fluxpg::daemon
