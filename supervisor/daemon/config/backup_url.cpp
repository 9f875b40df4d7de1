#include "supervisor/daemon/config/backup_url.hpp"

#include <optional>

#include "base/http/url.hpp"
#include "base/text.hpp"

namespace fluxpg::daemon {

namespace {

constexpr std::string_view kScheme = "s3://";
constexpr const char* kForm = "s3://KEY:SECRET@ENDPOINT/BUCKET";

// A % that is no escape is refused, because a secret that has one is probably not encoded at all.
std::optional<std::string> decoded_part(const std::string& text) {
  for (std::size_t at = text.find('%'); at != std::string::npos; at = text.find('%', at + 1)) {
    const std::string escape = text.substr(at, 3);
    if (escape.size() < 3 || http::percent_decoded(escape).size() != 1)
      return std::nullopt;
  }
  std::string decoded = http::percent_decoded(text);
  if (has_control(decoded) || !is_utf8(decoded))
    return std::nullopt;
  return decoded;
}

// Amazon, Backblaze, OVH and Wasabi name their endpoints s3.REGION.DOMAIN. Most other providers
// accept Amazon's first region.
std::string region_of(const std::string& endpoint) {
  std::vector<std::string> labels = words_of(lower_case(endpoint), ".");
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
  for (const char c : lower_case(option)) {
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
  if (!lower_case(url).starts_with(kScheme))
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
  path = joined(words_of(path, "/"), "/");
  if (!path.empty())
    parts["BACKUP_PATH"] = "/" + path;
  for (const std::string& assignment : words_of(query, "&")) {
    const auto [option, value] = cut_at(assignment, '=');
    const std::string name = variable_of(option);
    if (name.empty() || value.empty() || !parts.emplace(name, value).second)
      return unexpected(
          "BACKUP_URL needs options such as ?region=auto&uri-style=path, and each only once.");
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
    const auto decoded = decoded_part(value);
    if (!decoded)
      return unexpected("BACKUP_URL has a control character or a wrong %. Write a % as %25.");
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
