#include "supervisor/daemon/performers/proxy/certificate_pair.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include <ctime>
#include <memory>
#include <vector>

#include "base/text.hpp"

namespace fluxpg::daemon {

namespace {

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

}  // namespace fluxpg::daemon
