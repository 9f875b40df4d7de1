#include "supervisor/daemon/probes/diagnosis/symptom.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/names.hpp"
#include "base/text.hpp"
#include "supervisor/daemon/clients/log_formats.hpp"
#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/os/log.hpp"

namespace fluxpg::daemon {

namespace {

constexpr std::size_t kLongestQuote = 400;
constexpr std::size_t kNotThere = std::string_view::npos;

// C and Go differ in the case of the first letter.
bool blames_host(std::string_view text) {
  return mentions(text, {"o space left on device", "isk quota exceeded", "ead-only file system",
                         ": Permission denied", ": permission denied", "peration not permitted",
                         "oo many open files", "out of memory", "annot allocate memory",
                         "ddress already in use", "esource temporarily unavailable",
                         "failed to create new OS thread", "file already locked"});
}

// What a sound server answers to a session, too.
bool is_about_client(std::string_view message) {
  return opens_with(
      message,
      {"the database system is", "terminating ", "password authentication failed",
       "no pg_hba.conf entry", "pg_hba.conf rejects", "role \"", "database \"", "sorry, too many",
       "remaining connection slots", "too many connections", "unsupported frontend protocol",
       "connection to client lost", "canceling authentication", "no PostgreSQL user name",
       "Peer authentication failed", "permission denied"});
}

// These errors quote the primary, whose disk and settings are not those of this node.
Cause cause_of_transfer(std::string_view message) {
  return mentions(message, {"password authentication failed", "no password supplied"})
             ? Cause::kPassword
             : Cause::kNoPrimary;
}

// Such a tool quotes the primary's error with its severity. The same words are about this node's
// machine only if they are the tool's own.
Cause cause_of_copy(std::string_view message) {
  if (mentions(message, {"ERROR:  "}))
    return Cause::kSource;
  return blames_host(message) && !mentions(message, {"FATAL:  "}) ? Cause::kHost
                                                                  : cause_of_transfer(message);
}

std::optional<Cause> cause_of_fatal(std::string_view state, std::string_view message, bool panic) {
  if (message == "role \"postgres\" does not exist" ||
      message == "database \"postgres\" does not exist")
    return Cause::kDamage;
  if (is_about_client(message))
    return std::nullopt;
  if (message.find("(255.255.255.255)") != std::string_view::npos)
    return std::nullopt;  // the fence of a failover
  if (opens_with(message,
                 {"could not connect to the primary", "streaming replication receiver",
                  "could not receive data from WAL stream", "could not start WAL streaming"}))
    return cause_of_transfer(message);
  if (opens_with(message, {"invalid value for parameter", "unrecognized configuration parameter",
                           "configuration file", "could not load ", "could not access file",
                           "recovery aborted because of insufficient",
                           "could not map anonymous shared memory"}))
    return Cause::kSetting;
  if (blames_host(message) || state.starts_with("53"))
    return Cause::kHost;  // insufficient resources
  if (opens_with(message, {"database files are incompatible"}))
    return Cause::kFormat;
  if (opens_with(message, {"could not write", "could not fsync", "could not fdatasync"}))
    return Cause::kHost;
  const bool is_corrupted = state == "XX001" || state == "XX002";
  return panic || is_corrupted ? Cause::kDamage : Cause::kUnknown;
}

std::optional<Cause> cause_of_notice(std::string_view message) {
  if (opens_with(message, {"redo starts at", "redo in progress", "syncing data directory",
                           "restored log file"}))
    return Cause::kProgress;
  if (opens_with(message, {"syntax error in file", "invalid value for parameter",
                           "unrecognized configuration parameter"}) ||
      mentions(message.substr(0, message.find(':')),
               {"is outside the valid range for parameter", "requires a Boolean value"}))
    return Cause::kSetting;
  return std::nullopt;
}

std::optional<Cause> cause_of_patroni(std::string_view severity, std::string_view message) {
  if (severity == "ERROR" || severity == "CRITICAL")
    return Cause::kPatroni;
  if (severity != "INFO")
    return std::nullopt;
  if (opens_with(message, {"data dir for the cluster is not empty"}))
    return Cause::kUnknown;
  const bool works = opens_with(message, {"running pg_rewind", "Waiting for checkpoint",
                                          "trying to bootstrap", "bootstrap from", "reinitialize"});
  return works || message == "doing crash recovery in a single user mode in progress"
             ? std::optional(Cause::kProgress)
             : std::nullopt;
}

std::optional<Cause> cause_of(std::string_view process, std::string_view severity,
                              std::string_view state, std::string_view message) {
  if (process == "patroni")
    return cause_of_patroni(severity, message);
  if (process == "pg_rewind" || process == "pg_basebackup")
    return cause_of_copy(message);
  const bool ends = severity == "FATAL" || severity == "PANIC";
  const auto cause =
      ends ? cause_of_fatal(state, message, severity == "PANIC") : cause_of_notice(message);
  // It explains a start that fails on a full disk.
  if (process == "checkpointer")
    return cause == Cause::kHost ? cause : std::nullopt;
  const bool is_witness = process == "postmaster" || process == "startup" ||
                          process == "walreceiver" || process == "single-user";
  return is_witness ? cause : std::nullopt;
}

std::optional<Symptom> symptom_of(std::optional<Cause> cause, std::string_view message) {
  if (!cause)
    return std::nullopt;
  // A file full of noise has an error in each line.
  const bool has_lines = cause == Cause::kDamage || cause == Cause::kUnknown ||
                         message.starts_with("syntax error in file");
  return Symptom{*cause,
                 std::string(has_lines ? message.substr(0, message.find(" line ")) : message)};
}

}  // namespace

std::optional<Symptom> postgres_symptom(std::string_view line) {
  const auto fields = nlohmann::json::parse(line, nullptr, false);
  const std::string process = text_at(fields, "process"), message = text_at(fields, "message");
  return symptom_of(
      cause_of(process, text_at(fields, "severity"), text_at(fields, "state"), message),
      process.starts_with("pg_") ? process + ": " + message : message);
}

std::optional<Symptom> session_symptom(std::string_view sql_state, std::string_view message) {
  // Clients can cause these: a lock, a cancel, or too many sessions.
  if (sql_state.empty() || opens_with(sql_state, {"55P03", "57", "53300", "40", "25"}))
    return std::nullopt;
  return symptom_of(cause_of_fatal(sql_state, message, false), message);
}

std::optional<Symptom> etcd_symptom(std::string_view line) {
  std::string text(line);
  bool panic = opens_with(line, {"panic: ", "fatal error: "});
  if (!panic) {
    if (mentions(line, {R"("msg":"ready to serve client requests")"}))
      return Symptom{Cause::kProgress, ""};
    const auto entry = logs::read_head("etcd", text);
    if (!entry || (entry->severity != "fatal" && entry->severity != "panic"))
      return std::nullopt;
    panic = entry->severity == "panic";
    text = entry->message;
  }
  if (blames_host(text))
    return Symptom{Cause::kHost, text};
  if (mentions(text, {"downgrade", " version"}))
    return Symptom{Cause::kFormat, text};
  if (mentions(text, {"listen ", "tls:", "x509", "--"}))
    return Symptom{Cause::kSetting, text};
  const bool of_data = mentions(text, {"WAL", "wal:", "walpb", "snap", "crc", "backend", "database",
                                       "bucket", "corrupt", "unmarshal", "proto:"});
  return Symptom{panic || of_data ? Cause::kDamage : Cause::kUnknown, text};
}

bool blames_machine(const Symptom& symptom) {
  if (symptom.cause == Cause::kSetting)
    return blames_host(symptom.text);  // such as shared_buffers beyond the memory
  return symptom.cause == Cause::kHost || symptom.cause == Cause::kFormat;
}

bool may_pass(Cause cause) {
  return cause == Cause::kUnknown || cause == Cause::kSetting || cause == Cause::kDamage ||
         cause == Cause::kHost;
}

const char* to_text(Cause cause) {
  return name_of(
      cause,
      {"starts", "does not work, and Patroni reports", "does not work, and reports",
       "cannot copy the database, because of an error on the primary", "does not work, and reports",
       "refuses a setting", "has damaged data", "has a password that the primary refuses",
       "has data of another version", "has a problem with its machine"});
}

std::string for_publication(std::string text, std::vector<std::string> secrets) {
  // One may contain another.
  std::ranges::sort(secrets,
                    [](const std::string& a, const std::string& b) { return a.size() > b.size(); });
  text = without_secrets(std::move(text), secrets);
  // Where a quoted password ends is not certain, so the rest of the line goes.
  for (const std::string_view opening : {"password=", "password =", "PASSWORD", "near token"}) {
    if (const std::size_t at = text.find(opening); at != kNotThere)
      text.replace(at + opening.size(), kNotThere, " ***");
  }
  const std::size_t scheme = text.find("://");
  if (const std::size_t host = text.rfind('@'); host != kNotThere && scheme < host)
    text.replace(scheme + 3, host - scheme - 3, "***");
  if (text.size() > kLongestQuote)
    text.replace(kLongestQuote, kNotThere, "...");
  return printable_ascii(text);
}

}  // namespace fluxpg::daemon
