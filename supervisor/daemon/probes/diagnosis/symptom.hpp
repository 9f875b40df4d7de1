// Tells what a message of etcd, Patroni or PostgreSQL says about a program that does not work.
//
// PostgreSQL's log is no evidence, because any client can write to it. The server_messages is: our
// module copies into it the messages of the server's own processes, and
// fluxpg_patroni/server_messages.py those of Patroni and its tools.
#pragma once

#include <fluxpg/contract.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace fluxpg::daemon {

// A later cause explains the earlier ones: a file on a full disk can look damaged.
enum class Cause : std::uint8_t {
  kProgress,  // no error: a recovery, a rewind or a clone runs
  kPatroni,   // an error of Patroni, mostly the result of another one
  kNoPrimary,
  kSource,  // the primary has answered a clone or a rewind with an error of its own
  kUnknown,
  kSetting,
  kDamage,
  kPassword,
  kFormat,
  kHost,  // space, memory, permissions or ports
};

struct Symptom {
  Cause cause = Cause::kUnknown;
  std::string text;  // without time and process id, so that the same error has the same text
};

constexpr const char* kServerMessagesFile = FLUXPG_SERVER_MESSAGES;

// nullopt: the line says nothing about that. Only errors that say themselves that data is corrupted
// count as damage.
std::optional<Symptom> postgres_symptom(std::string_view line);
// For the error with which PostgreSQL has answered the daemon's own session.
std::optional<Symptom> session_symptom(std::string_view sql_state, std::string_view message);
std::optional<Symptom> etcd_symptom(std::string_view line);

// True if a new copy of the database would meet the same trouble.
bool blames_machine(const Symptom& symptom);
// True if the cause is on this node, so that clearing or a restart may help.
bool may_pass(Cause cause);
// Continues "PostgreSQL on NODE ...".
const char* to_text(Cause cause);
// One short line of ASCII without secrets, and without anything that looks like a password in a
// connection string.
std::string for_publication(std::string text, std::vector<std::string> secrets);

}  // namespace fluxpg::daemon
