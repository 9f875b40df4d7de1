#include "supervisor/daemon/runtime/own_variables.hpp"

#include "base/base64.hpp"
#include "supervisor/daemon/config/postgres_settings.hpp"
#include "supervisor/daemon/performers/variables/roles.hpp"
#include "supervisor/daemon/performers/variables/scram.hpp"
#include "supervisor/daemon/performers/variables/secret_keeper.hpp"

namespace fluxpg::daemon {

namespace {

constexpr std::size_t kFingerprintBytes = 9;

supervisor::Fingerprints fingerprints_of(const ClusterKeys& keys, const std::string& name,
                                         const std::string& value) {
  const std::string text = name + "=" + value;
  supervisor::Fingerprints fingerprints;
  for (const auto& seed : keys.ca_seeds) {
    const std::string key = scram::hmac({seed.begin(), seed.end()}, "variables");
    fingerprints.push_back(to_base64(scram::hmac(key, text).substr(0, kFingerprintBytes)));
  }
  return fingerprints;
}

}  // namespace

supervisor::VariablesRead own_variables(const Settings& s, const ClusterKeys& keys) {
  using supervisor::ReplicationPassword;
  supervisor::VariablesRead read{{}, {}, {}, s.user, s.database};
  const auto add = [&](const std::string& name, const std::string& value) {
    read.own[name] = fingerprints_of(keys, name, value);
  };

  std::string parameters;
  for (const auto& [name, value] :
       postgres_settings(s.postgres_settings).value_or(PostgresSettings{}))
    parameters.append(name).append("=").append(value).append("\n");
  add(supervisor::kSettingsVariable, parameters);
  add("SYNCHRONOUS", s.synchronous);
  for (const variables::Account& account : variables::accounts_of(s)) {
    add(account.variable, account.roles.front() + "\n" + account.password);
    read.accounts.push_back(
        {account.variable, account.roles.front(), variables::is_comparable(account.password)});
  }
  add(supervisor::kWantedSecret, s.secret_is_password ? s.replication_password : s.secrets.front());
  read.own[supervisor::kSecretStage] = {
      variables::changes_secret(s) ? variables::secret_stage(s.secrets, s.replication_password)
                                   : "3"};
  for (const auto which : {ReplicationPassword::kOfVariable, ReplicationPassword::kKept}) {
    if (const std::string& password = variables::password_of(which, s); !password.empty())
      read.replication[which] = fingerprints_of(keys, supervisor::kAcceptedPassword, password);
  }
  return read;
}

}  // namespace fluxpg::daemon
