#include "supervisor/cli/doctor/redaction.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/http/url.hpp"
#include "base/text.hpp"
#include "supervisor/cli/log_files.hpp"
#include "supervisor/daemon/config/spelling.hpp"
#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/output/report/text.hpp"

namespace fluxpg::doctor {

namespace {

constexpr std::size_t kShortestSecret = 4;
constexpr std::size_t kShortestPart = 6;
constexpr std::size_t kLongestPlainWord = 10;
constexpr std::size_t kLongestOwnWords = 200;
constexpr const char* kBetweenParts = " \t\r\n:/@?&=,;#'\"\\";

bool is_among(const std::string& word, const char* words) {
  return std::ranges::count(words_of(words, " "), word) != 0;
}

// Such as "password" or "postgres".
bool is_plain_word(const std::string& text) {
  return text.size() <= kLongestPlainWord &&
         text.find_first_not_of("abcdefghijklmnopqrstuvwxyz") == std::string::npos;
}

// Each image has these.
bool is_of_image(const std::string& name) {
  return is_among(
      name,
      "PATH HOME LANG TERM PWD OLDPWD SHLVL _ HOSTNAME PG_MAJOR PGDATA PATRONICTL_CONFIG_FILE");
}

// The first word that is a severity, in any of the programs' spellings.
std::string severity_in(const std::string& line) {
  for (const std::string& word : words_of(line.substr(0, 400), " :[]")) {
    if (is_among(word,
                 "DEBUG INFO NOTICE LOG WARN WARNING ERRO ERROR FATAL PANIC ALERT CRIT CRITICAL "
                 "DETAIL HINT CONTEXT STATEMENT QUERY"))
      return word;
  }
  return "";
}

}  // namespace

std::string own_words(const std::string& sentence) {
  std::size_t end = std::min(sentence.find_first_of("\"=({<\n"), kLongestOwnWords);
  // A colon also stands in a time and before a port, and an apostrophe in a word.
  for (const char* opening : {": ", "://", " '"})
    end = std::min(end, sentence.find(opening));
  if (sentence.starts_with('\''))
    end = 0;
  return end >= sentence.size() ? sentence
                                : daemon::spelling::trimmed(sentence.substr(0, end)) + " ...";
}

bool quotes_nothing(const std::string& code) {
  return is_among(code,
                  "majority-lost voters-uncertain voter-lost recovery-needs-operator "
                  "no-cluster one-disk commits-wait half-rewound commits-may-be-lost "
                  "duplicate-identity gossip-port-closed rejoin-needed two-clusters etcd-full "
                  "other-database abstains joining left "
                  "etcd-silent name-in-use voter-not-heard voter-dead unlisted no-primary "
                  "not-confirming ballot-failed too-few-voters "
                  "port-closed list-flaw weak-secret unexpected-database secret-changes "
                  "module-missing pool-pinned setting-too-low");
}

bool is_harmless_variable(const std::string& name) {
  const bool is_port =
      name.ends_with("_PORT") && std::ranges::count(daemon::variable_names(), name) != 0;
  return is_port || is_among(name,
                             "APP_NAME FLUX_APP_NAME FLUX_NODE_HOST_IP ADVERTISE_ADDRESS NODES "
                             "EXPECTED_NODES TARGET_VOTERS SYNCHRONOUS "
                             "FAILOVER RECOVERY EVICTIONS LOCAL_READS TRUSTED_NETWORKS LOG_LEVEL "
                             "DUMPS DUMPS_EVERY IMPORT_FOLLOW");
}

SecretFilter::SecretFilter(const daemon::Variables& variables, bool are_valid,
                           const std::vector<std::string>& more) {
  std::string shown;
  for (const auto& [name, value] : variables) {
    if (are_valid && is_harmless_variable(name)) {
      shown += lower_case(value) + "\n";
    } else if (!is_of_image(name)) {
      add(value);
    }
  }
  for (const std::string& secret : more)
    add(secret);
  // Stars in the place of a text that the report has anyway would hide that text, and betray the
  // secret.
  std::erase_if(secrets_, [&shown](const std::string& secret) {
    return secret.size() < kShortestSecret || is_ipv4(secret) || is_plain_word(secret) ||
           shown.find(secret) != std::string::npos;
  });
  std::ranges::sort(secrets_, std::greater(), &std::string::size);
}

void SecretFilter::add(const std::string& value) {
  // A URL is split before and after its decoding, because a password in it may have an encoded
  // separator.
  std::vector<std::string> parts =
      words_of(value + " " + http::percent_decoded(value), kBetweenParts);
  std::erase_if(parts, [](const std::string& part) { return part.size() < kShortestPart; });
  parts.push_back(value);
  for (const std::string& part : parts) {
    for (const std::string& form : {part, http::percent_decoded(part), http::percent_encoded(part)})
      secrets_.push_back(lower_case(form));
  }
}

std::string SecretFilter::operator()(std::string text) const {
  std::string lower = lower_case(text);
  for (const std::string& secret : secrets_) {
    for (std::size_t at = lower.find(secret); at != std::string::npos;
         at = lower.find(secret, at + 3)) {
      text.replace(at, secret.size(), "***");
      lower.replace(at, secret.size(), "***");
    }
  }
  return text;
}

std::string outline_of_postgres_line(const std::string& line) {
  const auto time = cli::time_of_log_line(line);
  if (!time)
    return "";
  // The code follows the date, the time, the zone and the process in our log_line_prefix. In
  // another one, a name may stand there.
  constexpr std::size_t kProcess = 3, kCode = 4;
  const std::vector<std::string> words = words_of(line.substr(0, 100), " ");
  const auto is_code = [](const std::string& word) {
    return word.size() == 5 &&
           word.find_first_not_of("0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ") == std::string::npos &&
           word.find_first_of("0123456789") != std::string::npos;
  };
  const bool has_code =
      words.size() > kCode && words[kProcess].starts_with('[') && is_code(words[kCode]);
  // A name in the prefix may have a severity, too, but not one with a colon: see
  // database/extension/log_names.c.
  std::string severity;
  for (std::size_t end = line.find(":  "); severity.empty() && end != std::string::npos;
       end = line.find(":  ", end + 1)) {
    const std::size_t from = line.find_last_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ", end - 1) + 1;
    severity = severity_in(line.substr(from, end - from));
  }
  if (is_among(severity, "DETAIL HINT CONTEXT STATEMENT QUERY"))
    return "";
  return report::iso_date(*time) + " " + severity + (has_code ? " " + words[kCode] : "");
}

std::string outline_of_line(const std::string& program, const std::string& line) {
  const auto time = cli::time_of_log_line(line);
  if (!time)
    return "";
  const std::string date = report::iso_date(*time) + " ";
  if (program == "etcd") {
    // Its message is a constant, and all values have fields of their own.
    const nlohmann::json fields = nlohmann::json::parse(line, nullptr, false);
    return date + daemon::text_at(fields, "level") + " " +
           own_words(daemon::text_at(fields, "msg"));
  }
  if (program == "fluxpgd")
    return date + own_words(line.substr(line.find(' ') + 1));
  const std::string severity = severity_in(line);
  // PostgreSQL's programs also write to Patroni's log, but put a full stop before the milliseconds.
  constexpr std::size_t kComma = 19, kAfterTime = 24;
  const bool is_of_python =
      line.size() > kAfterTime + severity.size() && line[kComma] == ',' && !severity.empty();
  if (!is_of_python || (program != "patroni" && program != "supervisord"))
    return date + severity;
  const std::string message =
      daemon::spelling::trimmed(line.substr(kAfterTime + severity.size() + 1));
  // supervisord's messages are about our own programs.
  return date + severity + " " + (program == "supervisord" ? message : own_words(message));
}

}  // namespace fluxpg::doctor
