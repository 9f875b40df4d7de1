#include "supervisor/daemon/config/public_secrets.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "supervisor/daemon/config/backup_url.hpp"
#include "supervisor/daemon/config/spelling.hpp"

namespace fluxpg::daemon {

namespace {

constexpr const char* kSecretVariables =
    "CLUSTER_SECRET|POSTGRES_REPLICATION_PASSWORD|POSTGRES_SUPERUSER_PASSWORD|POSTGRES_PASSWORD|"
    "IMPORT_FROM|ALERT_WEBHOOK|BACKUP_URL|BACKUP_CIPHER_PASS|BACKUP_S3_KEY_SECRET|BACKUP_S3_TOKEN|"
    "BACKUP_S3_SSE_CUSTOMER_KEY|BACKUP_AZURE_KEY|BACKUP_SFTP_PRIVATE_KEY_PASSPHRASE";
// These have a key, or else the path of a file with it.
constexpr const char* kKeyVariables =
    "POSTGRES_TLS_KEY|BACKUP_GCS_KEY|BACKUP_SFTP_PRIVATE_KEY_FILE";
// A shorter value may stand in any other text by chance.
constexpr std::size_t kUnmistakable = 12;

bool is_secret_variable(const std::string& name, const std::string& value) {
  const bool is_key = spelling::is_one_of(name, kKeyVariables) && !value.starts_with('/');
  return !value.empty() && (is_key || spelling::is_one_of(name, kSecretVariables));
}

struct ShownVariable {
  std::string name;
  std::string value;
};

// A BACKUP_URL also stands for its parts, whose values it may have encoded.
std::vector<ShownVariable> variables_in(const std::vector<std::string>& shown) {
  std::vector<ShownVariable> result;
  for (const std::string& assignment : shown) {
    if (!assignment.contains('='))
      continue;
    const auto [typed, value] = cut_at(assignment, '=');
    const std::string name = spelling::trimmed(typed);
    result.push_back({name, value});
    if (name != "BACKUP_URL")
      continue;
    const auto parts = variables_of_backup_url(spelling::unquoted(value), {});
    for (const auto& [part, text] : parts.value_or(Variables{}))
      result.push_back({part, text});
  }
  return result;
}

// A password is also public if only the application's DATABASE_URL has shown it.
bool shows(const ShownVariable& variable, const std::string& secret) {
  const bool counts =
      secret.size() >= kUnmistakable || is_secret_variable(variable.name, variable.value);
  return counts && variable.value.find(secret) != std::string::npos;
}

}  // namespace

Variables secrets_among(const Variables& variables) {
  Variables secrets = variables;
  std::erase_if(secrets,
                [](const auto& each) { return !is_secret_variable(each.first, each.second); });
  return secrets;
}

std::set<std::string> secrets_shown(const std::vector<std::string>& shown) {
  std::set<std::string> names;
  for (const ShownVariable& variable : variables_in(shown)) {
    if (is_secret_variable(variable.name, variable.value))
      names.insert(variable.name);
  }
  return names;
}

std::set<std::string> own_secrets_shown(const Variables& own,
                                        const std::vector<std::string>& shown) {
  const std::vector<ShownVariable> variables = variables_in(shown);
  std::set<std::string> names;
  for (const auto& [name, value] : own) {
    // While the cluster secret changes, the variable has two, and each of them admits a node.
    for (const std::string& secret : words_of(value, name == "CLUSTER_SECRET" ? "," : "")) {
      const auto shows_it = [&secret](const ShownVariable& each) { return shows(each, secret); };
      if (std::ranges::any_of(variables, shows_it))
        names.insert(name);
    }
  }
  return names;
}

}  // namespace fluxpg::daemon
