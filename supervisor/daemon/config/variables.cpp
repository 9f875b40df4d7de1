#include "supervisor/daemon/config/variables.hpp"

#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>

#include "base/search.hpp"
#include "base/text.hpp"
#include "supervisor/daemon/config/backup_url.hpp"
#include "supervisor/daemon/config/spelling.hpp"

namespace fluxpg::daemon {

namespace {

using spelling::is_one_of;

constexpr std::size_t kLargestValue = 1 << 16;
constexpr const char* kBackupSecrets =
    "BACKUP_CIPHER_PASS|BACKUP_S3_KEY|BACKUP_S3_KEY_SECRET|BACKUP_S3_TOKEN|BACKUP_S3_KMS_KEY_ID|"
    "BACKUP_S3_SSE_CUSTOMER_KEY|"
    "BACKUP_URL|BACKUP_AZURE_ACCOUNT|BACKUP_AZURE_KEY|BACKUP_GCS_KEY|BACKUP_SFTP_PRIVATE_KEY_"
    "PASSPHRASE";
constexpr const char* kBackupFlags =
    "BACKUP_STORAGE_VERIFY_TLS|BACKUP_BUNDLE|BACKUP_BLOCK|BACKUP_HARDLINK|BACKUP_S3_REQUESTER_PAYS";
// Of fluxpgctl, the image's scripts and its build.
constexpr const char* kWithoutRow =
    "CLUSTER_READER_KEY|RESTORE|RESTORE_FROM|IMPORT_FROM|PGDATA|POSTGRES_INITDB_ARGS|BACKUP_TYPE|"
    "RESTORE_AS_OF|BACKUP_PATH|BACKUP_EVERY|"
    "BACKUP_FULL_EVERY|BACKUP_VERIFY_EVERY|POSTGRES_TLS_CERT|POSTGRES_TLS_CERT_FILE|POSTGRES_TLS_"
    "KEY|POSTGRES_TLS_KEY_FILE|PG_MAJORS";

const Row* row_of(const std::string& name) {
  const auto rows = table();
  return find_where(rows, [&](const Row& row) { return is_one_of(name, row.env); });
}

std::string clean_value(const std::string& name, const std::string& text) {
  if (const Row* row = row_of(name))
    return spelling::clean(*row, text);
  if (is_verbatim_variable(name))
    return spelling::without_line_end(text);
  std::string value = spelling::unquoted(text);
  std::string word = lower_case(value);
  if (name.ends_with("_TYPE") || name.ends_with("_STYLE") ||
      (name == "RESTORE" && word == "latest"))
    return word;
  if (const auto on = spelling::flag(word); on && is_one_of(name, kBackupFlags))
    return *on ? "y" : "n";
  if (const auto period = spelling::duration(word); period && name.ends_with("_EVERY")) {
    const bool may_be_month = word.ends_with('m') && *period <= minutes(12);
    if (!may_be_month && (*period % minutes(1)).count() == 0)
      return std::to_string(*period / minutes(1)) + "min";
  }
  return value;
}

// The sentence omits a value that is not an absolute path: it may be the secret itself.
Expected<std::string, std::string> value_in_file(const std::string& variable,
                                                 const std::string& path) {
  const std::string subject =
      variable + " names " +
      (path.starts_with('/') ? printable(path) + ", which " : "a file that ");
  std::string content(kLargestValue, '\0');
  std::ifstream file(path, std::ios::binary);
  if (file.read(content.data(), kLargestValue))
    return unexpected(subject + "is too large for one value.");
  if (!file.eof())
    return unexpected(subject + "cannot be read: " + std::strerror(errno) + ".");
  content.resize(static_cast<std::size_t>(file.gcount()));
  content = spelling::without_line_end(spelling::without_byte_order_mark(content));
  if (content.empty())
    return unexpected(subject + "is empty.");
  if (!is_utf8(content))
    return unexpected(subject + "is not text in UTF-8.");
  return content;
}

// A bad URL stays, so that set-up-backups sees that backups are wanted, and reports the problem.
void replace_backup_url(Variables& variables) {
  const auto url = variables.find("BACKUP_URL");
  if (url == variables.end())
    return;
  const auto parts = variables_of_backup_url(url->second, variables);
  if (!parts) {
    variables["FLUXPG_BACKUP_PROBLEM"] = parts.error();
    return;
  }
  variables.erase(url);
  for (const auto& [name, value] : *parts)
    variables[name] = value;
}

}  // namespace

const std::vector<std::string>& variable_names() {
  static const std::vector<std::string> kNames = [] {
    std::string all = std::string(kWithoutRow) + "|" + kBackupSecrets;
    for (const Row& row : table())
      all.append("|").append(row.env);
    return words_of(all, "|");
  }();
  return kNames;
}

bool is_verbatim_variable(const std::string& name) {
  if (const Row* row = row_of(name))
    return spelling::is_verbatim(*row);
  // The other keys of a store have fixed alphabets, without quotes or blanks.
  return is_one_of(name,
                   "BACKUP_CIPHER_PASS|BACKUP_S3_KEY_SECRET|BACKUP_SFTP_PRIVATE_KEY_PASSPHRASE");
}

bool may_come_from_file(const std::string& name) {
  return is_verbatim_variable(name) || is_one_of(name, kBackupSecrets) ||
         is_one_of(name, "CLUSTER_READER_KEY|ALERT_WEBHOOK|IMPORT_FROM|POSTGRES_INITDB_ARGS");
}

Expected<std::string, std::string> read_variable(const std::string& name,
                                                 const Environment& environment) {
  std::string value = clean_value(name, environment(name).value_or(""));
  const std::string path = spelling::unquoted(environment(name + "_FILE").value_or(""));
  if (path.empty() || !may_come_from_file(name))
    return value;
  if (!value.empty())
    return unexpected(name + " and " + name + "_FILE are both set: remove one of them.");
  return value_in_file(name + "_FILE", path).transform([&](const std::string& text) {
    return clean_value(name, text);
  });
}

Environment environment_of(Variables variables) {
  return [all = std::move(variables)](const std::string& name) {
    const auto found = all.find(name);
    return found == all.end() ? std::nullopt : std::optional(found->second);
  };
}

Variables clean_variables(const Variables& typed) {
  Variables result;
  for (const auto& [name, value] : typed) {
    const std::string plain = spelling::trimmed(name);
    result[typed.contains(plain) ? name : plain] = value;
  }
  std::vector<std::string> names = variable_names();
  for (const auto& [name, value] : result) {
    if (name.starts_with("BACKUP_"))
      names.insert(names.begin(), name);  // NAME_FILE comes before NAME, which removes it
  }
  const Environment environment = environment_of(result);
  for (const std::string& name : names) {
    const auto value = read_variable(name, environment);
    // A fault of the backups must not stop the database, so set-up-backups reports it.
    if (!value && name.starts_with("BACKUP_"))
      result["FLUXPG_BACKUP_PROBLEM"] = value.error();
    if (!value)
      continue;
    result[name] = *value;
    if (value->empty())
      result.erase(name);
    if (may_come_from_file(name))
      result.erase(name + "_FILE");
  }
  replace_backup_url(result);
  return result;
}

Variables clean_own_environment() {
  Variables typed;
  for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
    if (std::string_view(*entry).contains('='))
      typed.insert(cut_at(*entry, '='));
  }
  Variables clean = clean_variables(typed);
  for (const auto& [name, value] : typed)
    ::unsetenv(name.c_str());
  for (const auto& [name, value] : clean)
    ::setenv(name.c_str(), value.c_str(), 1);
  return clean;
}

}  // namespace fluxpg::daemon
