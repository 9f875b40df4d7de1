#include "supervisor/daemon/performers/proxy/own_certificate.hpp"

#include <yaml-cpp/yaml.h>

#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "supervisor/daemon/config/postgres_settings.hpp"
#include "supervisor/daemon/performers/proxy/certificate_pair.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kReadCertificateEvery = seconds(5);
constexpr std::int64_t kWarnOfExpiry = std::int64_t{14} * 86400;
constexpr std::size_t kLargestPem = 1 << 16;

std::string variable_value(const std::string& name) {
  const char* value = std::getenv(name.c_str());
  return value == nullptr ? "" : value;
}

// POSTGRES_SETTINGS, or else `patronictl edit-config`.
std::string file_setting(const Settings& s, const std::string& name) {
  const PostgresSettings typed =
      postgres_settings(s.postgres_settings).value_or(PostgresSettings{});
  if (typed.contains(name))
    return typed.at(name);
  const auto config = nlohmann::json::parse(
      read_file(s.postgres_data_dir + "/patroni.dynamic.json").value_or(""), nullptr, false);
  const nlohmann::json::json_pointer place("/postgresql/parameters/" + name);
  return config.is_object() && config.contains(place) && config[place].is_string()
             ? config[place].get<std::string>()
             : "";
}

// Empty: none is named.
Expected<std::string, std::string> pem_of(const Settings& s, const std::string& variable,
                                          const std::string& setting, OwnCertificate& out) {
  std::string text = variable_value(variable);
  std::string path = variable_value(variable + "_FILE");
  if (!text.empty() && !path.empty())
    return unexpected(variable + " and " + variable + "_FILE are both set");
  if (text.starts_with('/'))
    path.swap(text);
  if (const std::string named = file_setting(s, setting);
      text.empty() && path.empty() && !named.empty()) {
    path = (std::filesystem::path(s.postgres_data_dir) / named).string();
  } else if (!named.empty() && named != path) {
    out.ignored = setting + " has no effect, because " + variable + " is set.";
  }
  if (path.empty())
    return text;
  if (!path.starts_with('/'))
    return unexpected(variable + "_FILE is no absolute path");  // it may be the key itself
  auto content = read_file(path, kLargestPem);
  if (content && content->empty())
    return unexpected(path + " is empty");
  return content;
}

// True if Patroni tells the other nodes to reach this one's PostgreSQL by the name, and not by the
// address.
bool is_reached_by_name(const Settings& settings, const std::string& name) try {
  return YAML::LoadFile(settings.patroni_config_file)["postgresql"]["connect_address"]
      .as<std::string>()
      .starts_with(name + ":");
} catch (const std::exception&) {
  return false;
}

OwnCertificate install_certificate(const Settings& s, const std::string& name) {
  OwnCertificate result;
  const auto certificate = pem_of(s, "POSTGRES_TLS_CERT", "ssl_cert_file", result);
  const auto key = pem_of(s, "POSTGRES_TLS_KEY", "ssl_key_file", result);
  if (!certificate || !key)
    return {certificate ? key.error() : certificate.error()};
  if (certificate->empty() && key->empty()) {
    std::error_code ignored;
    std::filesystem::remove(kOwnCertificateFile, ignored);
    return result;
  }
  if (certificate->empty() || key->empty())
    return {"it needs both POSTGRES_TLS_CERT and POSTGRES_TLS_KEY"};
  const auto pair = certificate_pair(*certificate, *key);
  if (!pair)
    return {pair.error()};
  const std::string content =
      name + (is_reached_by_name(s, name) ? "\n" : " by-address\n") + pair->pem;
  const Done written = read_file(kOwnCertificateFile) == content
                           ? Done()
                           : write_atomically(kOwnCertificateFile, content, 0600, s.patroni_user);
  return {written ? "" : written.error(), result.ignored, pair->expires_at};
}

}  // namespace

void CertificateInstaller::tick() {
  if (context_.now().boot < read_at_)
    return;
  // A renewal writes two files, so one look may find half of it.
  const auto done = [this](const OwnCertificate& found) {
    trouble_.set(
        found.error.empty() || found_.error.empty()
            ? ""
            : "the own certificate is not taken, so clients get the one that they got before: " +
                  found.error);
    found_ = found;
  };
  if (task_.run([s = context_.settings, name = self_.name] { return install_certificate(s, name); },
                done))
    read_at_ = context_.now().boot + kReadCertificateEvery;
}

void CertificateInstaller::describe(supervisor::NodeStatus& status) const {
  status.add({"own-certificate", status.self_name, trouble_.sentence()});
  status.warn("variable-unused", status.self_name, found_.ignored);
  const std::int64_t left = found_.expires_at - unix_ms(context_.now().wall) / 1000;
  if (found_.expires_at == 0 || left > kWarnOfExpiry)
    return;
  status.add({"own-certificate", status.self_name,
              left > 0 ? "the own certificate expires in " + std::to_string(left / 3600) + " h"
                       : "the own certificate has expired",
              left > 0 ? supervisor::Severity::kWarning : supervisor::Severity::kError});
}

}  // namespace fluxpg::daemon
