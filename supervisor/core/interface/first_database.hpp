// What the agent and the runtime tell each other while the nodes get and set up their database.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace fluxpg::supervisor {

struct FirstDatabaseSettings {
  bool has_repository = false;          // a BACKUP_... variable is set, rightly or not
  bool restores = false;                // RESTORE is set
  std::string expected_id = {};         // EXPECTED_POSTGRES_SYSTEM_ID
  std::optional<WallPoint> until = {};  // the end of the day NEW_DATABASE_UNTIL
  bool accepts_public_secrets = false;  // ACCEPT_PUBLIC_SECRETS
  bool lacks_volume = false;            // the data would not outlast this container
};

// Reads the WAL on this node's disk. The answer is CopySeen, unless that fails.
struct ReadCopy {};

// Where a copy of the database ends.
struct CopySeen {
  std::uint32_t timeline = 0;  // 0: there is no usable copy
  std::uint64_t lsn = 0;
  WallPoint last_commit = {};  // or an earlier time
};

// Reads this cluster's path in the backup repository. The answer is RepositorySeen.
struct LookAtRepository {
  bool is_first = false;  // earlier looks were about another loss, and are forgotten
};

struct RepositorySeen {
  enum class State : std::uint8_t {
    kUnknown,
    kEmpty,     // proved by a listing that has worked
    kNoBackup,  // a database has used the path, but no backup of it is there
    kBackups
  } state = State::kUnknown;
  std::string why = {};  // for kUnknown and kNoBackup
  // For kBackups. The cluster that has made them renews a claim there while it runs.
  bool claim_was_renewed = false;  // since this node's first look
  Duration claim_lasts = {};       // from this look on, if it is not renewed again
  // What a restore would bring; nullopt: that is still being read.
  std::optional<CopySeen> end = {};
  std::string database = {};  // its system identifier; empty: unknown
};

// What the Flux API has said about the app's specification, and about its earlier ones.
struct AppSeen {
  bool has_history = false;                  // false: the API has not told the earlier ones yet
  std::optional<WallPoint> registered = {};  // nullopt: this API does not know such dates
  std::string public_secret = {};            // a variable whose value is public; empty: none
  bool operator==(const AppSeen&) const = default;
};

// One step: the role and its database, or a file of /docker-entrypoint-initdb.d.
struct SetupStep {
  std::string name;
  std::string content = {};  // fingerprint of the file
  bool repeatable = false;   // may run again after an interruption
  bool operator==(const SetupStep&) const = default;
};

// The name of the RunSetupStep that ends the set-up. The database itself shows whether it has run,
// so etcd has no record of it.
inline constexpr const char* kAdmitClients = "admitting clients";

// The set-up is not over, so its files may still be corrected. SetupSeen tells of them.
struct ReadSetupFiles {};

// What this node's database and its folder of set-up files look like now.
struct SetupSeen {
  bool is_closed = false;    // PostgreSQL keeps clients out: see database/extension/creation.c
  bool is_restored = false;  // the database comes from a backup
  std::vector<SetupStep> steps = {};
};

}  // namespace fluxpg::supervisor
