#include "supervisor/daemon/performers/proxy/own_certificate.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <yaml-cpp/yaml.h>

#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <vector>

#include "base/text.hpp"
#include "supervisor/daemon/config/postgres_settings.hpp"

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

constexpr int kLeastSecurityBits = 112;  // Debian's OpenSSL refuses less
constexpr std::string_view kDashes = "-----";

// Each block whose label ends so, with its lines as OpenSSL needs them.
std::vector<std::string> pem_blocks(std::string text, const std::string& kind) {
  for (const std::string_view escaped : {"\\n", "\\r"}) {
    for (std::size_t at = 0; (at = text.find(escaped, at)) != std::string::npos;)
      text.replace(at, escaped.size(), " ");
  }
  std::vector<std::string> blocks;
  for (std::size_t begin = 0; (begin = text.find("-----BEGIN ", begin)) != std::string::npos;) {
    const std::size_t label = begin + std::string_view("-----BEGIN ").size();
    const std::size_t body = text.find(kDashes, label);
    const std::size_t end = text.find("-----END ", label);
    const std::string name = text.substr(label, body - label);
    if (end == std::string::npos || end < body + kDashes.size())
      return {};
    std::string block = "-----BEGIN " + name + "-----\n";
    for (const std::string& line :
         words_of(text.substr(body + kDashes.size(), end - body - kDashes.size()), " \t\r\n"))
      block.append(line).append("\n");
    if (name.ends_with(kind))
      blocks.push_back(block.append("-----END ").append(name).append("-----\n"));
    begin = end;
  }
  return blocks;
}

template <class T, auto Read, auto Free>
std::unique_ptr<T, decltype(Free)> parsed_pem(const std::string& block) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> input(
      BIO_new_mem_buf(block.data(), static_cast<int>(block.size())), BIO_free);
  std::unique_ptr<T, decltype(Free)> result(
      Read(
          input.get(), nullptr, [](char*, int, int, void*) { return -1; }, nullptr),
      Free);
  ERR_clear_error();
  return result;
}

}  // namespace

Expected<CertificatePair, std::string> certificate_pair(const std::string& certificate,
                                                        const std::string& key) {
  const std::vector<std::string> chain = pem_blocks(certificate, "CERTIFICATE");
  const std::vector<std::string> keys = pem_blocks(key, "PRIVATE KEY");
  if (chain.empty())
    return unexpected(std::string("the certificate is not in PEM, or incomplete"));
  const auto secret = parsed_pem<EVP_PKEY, PEM_read_bio_PrivateKey, EVP_PKEY_free>(
      keys.empty() ? "" : keys.front());
  if (!secret)
    return unexpected(std::string("the key is not in PEM, incomplete, or has a passphrase"));
  CertificatePair pair{keys.front()};
  for (const std::string& block : chain) {
    const auto each = parsed_pem<X509, PEM_read_bio_X509, X509_free>(block);
    if (!each)
      return unexpected(std::string("a certificate of the chain is damaged"));
    if (EVP_PKEY_get_security_bits(X509_get0_pubkey(each.get())) < kLeastSecurityBits)
      return unexpected(std::string("a certificate has too short a key: RSA needs 2048 bits"));
    pair.pem += block;
    if (&block != &chain.front())
      continue;
    if (EVP_PKEY_eq(X509_get0_pubkey(each.get()), secret.get()) != 1) {
      ERR_clear_error();
      return unexpected(std::string("the key does not fit the first certificate"));
    }
    std::tm end{};
    if (ASN1_TIME_to_tm(X509_get0_notAfter(each.get()), &end) == 1)
      pair.expires_at = timegm(&end);
  }
  return pair;
}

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
