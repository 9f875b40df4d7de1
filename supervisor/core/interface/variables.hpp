// The inputs and actions with which changed variables take effect in a running cluster. No secret
// enters the agent.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace fluxpg::supervisor {

// One keyed hash of a value for each cluster secret that the node accepts. The reader key does not
// lead to these keys.
using Fingerprints = std::vector<std::string>;
using Variables = std::map<std::string, Fingerprints>;  // by name

constexpr const char* kSettingsVariable = "POSTGRES_SETTINGS";
// The replication password of the node's database.
constexpr const char* kAcceptedPassword = "accepted";
constexpr const char* kWantedSecret = "secret";
// In plain text. "1": the wanted secret is accepted. "2": it is used. "3": it is the only one.
constexpr const char* kSecretStage = "stage";

struct VariablesReport {
  Variables variables;
  bool operator==(const VariablesReport&) const = default;
};

// A node knows two: that of its variable, and the one that it has kept because it worked last.
enum class ReplicationPassword : std::uint8_t {
  kOfVariable,
  kKept
};

// It comes once, when the daemon starts.
struct VariablesRead {
  struct Account {
    std::string variable;
    std::string role;
    // False if PostgreSQL may have stored a normalised form, with which we cannot compare.
    bool is_comparable = true;
  };
  Variables own;
  std::vector<Account> accounts;                            // that of replication is first
  std::map<ReplicationPassword, Fingerprints> replication;  // as kAcceptedPassword would be
  std::string user;                                         // POSTGRES_USER
  std::string database;                                     // POSTGRES_DB
};

// The answer is RolesSeen, after all earlier changes of roles.
struct ReadRoles {};

// A role without a login, the record, has the password that the variable had last. It tells a
// changed variable from ALTER ROLE. It is replicated and restored with the real password, and as
// well protected.
struct RolesSeen {
  // Compared with the variable.
  enum class Stored : std::uint8_t {
    kMissing,
    kSame,
    kOther
  };
  struct Account {
    Stored role = Stored::kMissing;
    Stored record = Stored::kMissing;
  };
  std::vector<Account> accounts;  // as in VariablesRead; empty: PostgreSQL does not answer
  std::optional<ReplicationPassword> accepted = {};
  std::optional<ReplicationPassword> lost =
      {};                     // the record has it, but ALTER ROLE has replaced it
  bool lacks_rights = false;  // a role of replication does
  bool has_user = false;
  bool has_database = false;
};

// Gives an account's record the password of its variable. The answer is RolesChanged.
struct SetPassword {
  std::size_t account = 0;
  bool also_for_login = false;  // its roles get it, too
  bool has_record = false;
};
// Gives the roles of replication their rights again. The answer is RolesChanged.
struct MendRoles {
  std::optional<ReplicationPassword> password;  // they get it, too
};
struct RolesChanged {
  std::optional<std::size_t> account;  // nullopt: of MendRoles
  std::optional<std::string> error = {};
};

// Hands it to Patroni.
struct ReplicateWith {
  ReplicationPassword password = ReplicationPassword::kOfVariable;
};
// Saves the secrets that work, for the next start.
struct KeepSecrets {
  bool with_new_secret = false;  // false: the cluster secrets stay as they were saved
};

// The answer is SettingsSeen, unless PostgreSQL or Patroni is silent.
struct ReadSettings {
  bool is_large = false;     // the remover raises the limits of replication for so many nodes
  bool has_settled = false;  // Patroni has had the time to write the wanted values
};
struct SettingsSeen {
  std::set<std::string> overridden = {};  // of POSTGRES_SETTINGS
  std::vector<std::string> pending = {};  // need a restart, for which nobody has chosen a time
};

}  // namespace fluxpg::supervisor
