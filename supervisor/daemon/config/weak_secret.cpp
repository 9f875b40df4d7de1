#include "supervisor/daemon/config/weak_secret.hpp"

#include <algorithm>
#include <set>

#include "base/text.hpp"

namespace fluxpg::daemon {

namespace {

constexpr std::size_t kLeastSecret = 16;   // an untrusted client can test guesses offline
constexpr std::size_t kLeastPassword = 8;  // each guess needs a login
constexpr std::size_t kLeastCharacters = 6;

bool can_be_guessed(const std::string& secret, std::size_t least) {
  const std::string text = lower_case(secret);
  // Words from published examples. A random hexadecimal or Base64 secret is very unlikely to
  // contain one.
  if (mentions(text, {"password", "secret", "change", "make-", "your-", "example", "postgres"}))
    return true;
  std::size_t period = 1;  // "abcabcab" is as easy to guess as "abc"
  while (period < text.size() &&
         !std::equal(text.begin() + static_cast<std::ptrdiff_t>(period), text.end(), text.begin()))
    ++period;
  return std::min(period, text.size()) < least ||
         std::set<char>(text.begin(), text.end()).size() < kLeastCharacters;
}

}  // namespace

std::string weak_secret(const Settings& s) {
  if (std::any_of(s.secrets.begin(), s.secrets.end(),
                  [](const auto& secret) { return can_be_guessed(secret, kLeastSecret); }))
    return "CLUSTER_SECRET";
  if (!s.patroni_manage)
    return "";
  if (can_be_guessed(s.replication_password, kLeastPassword))
    return "POSTGRES_REPLICATION_PASSWORD";
  if (can_be_guessed(s.superuser_password, kLeastPassword))
    return "POSTGRES_SUPERUSER_PASSWORD";
  return !s.user_password.empty() && can_be_guessed(s.user_password, kLeastPassword)
             ? "POSTGRES_PASSWORD"
             : "";
}

std::string weak_secret_sentence(const std::string& setting, const std::string& address,
                                 bool has_data) {
  const bool of_cluster = setting == "CLUSTER_SECRET";
  const std::string what =
      setting + (of_cluster ? " (if it is not set: POSTGRES_REPLICATION_PASSWORD)" : "") +
      " can be guessed, and everybody reaches " + address +
      ": make a new one with `openssl rand -hex 24`, and ";
  if (!has_data)
    return what + "set the same on every node.";
  return what + (of_cluster ? "set CLUSTER_SECRET to OLD,NEW on one node after the other, then to "
                              "NEW,OLD, then to NEW."
                            : "set it on every node.");
}

bool is_public(const std::string& address) {
  const auto is_in = [&](const char* prefix) { return address.rfind(prefix, 0) == 0; };
  const std::size_t dot = address.find('.');
  const int second = dot == std::string::npos ? 0 : std::atoi(address.c_str() + dot + 1);
  const bool is_private =
      is_in("10.") || is_in("192.168.") || (is_in("172.") && second >= 16 && second < 32);
  const bool is_of_a_provider = is_in("100.") && second >= 64 && second < 128;
  const bool is_for_tests = is_in("198.18.") || is_in("198.19.");
  return !is_private && !is_of_a_provider && !is_for_tests && !is_in("127.") && !is_in("169.254.");
}

std::vector<std::string> private_networks(const std::vector<std::string>& interfaces,
                                          std::vector<std::string> attached) {
  std::erase_if(attached, is_public);
  if (attached.empty() || std::ranges::any_of(interfaces, is_public))
    return {"127.0.0.1/32"};
  return attached;
}

}  // namespace fluxpg::daemon
