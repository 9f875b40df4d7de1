#include "supervisor/daemon/config/render/certificates.hpp"

#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <cctype>
#include <ctime>
#include <memory>

#include "base/check.hpp"
#include "base/endpoint.hpp"

namespace fluxpg::render {
namespace {

struct Free {
  void operator()(EVP_PKEY* p) const { EVP_PKEY_free(p); }
  void operator()(X509* p) const { X509_free(p); }
  void operator()(X509_EXTENSION* p) const { X509_EXTENSION_free(p); }
  void operator()(BIO* p) const { BIO_free(p); }
};
template <class T>
using Owned = std::unique_ptr<T, Free>;

constexpr std::time_t kDay = 86400;
// 2026-01-01, fixed because every node must create the same certificate.
constexpr std::time_t kCaFrom = 1767225600;
constexpr std::time_t kCaTo = kCaFrom + 20 * 365 * kDay;  // 2045-12-27

// A CA that signs certificates. The functions below only CHECK the results of OpenSSL. With these
// arguments, it can only fail if no memory is free.
struct Authority {
  std::string name;
  Owned<EVP_PKEY> key;
  const EVP_MD* digest = nullptr;  // Ed25519 has none
  Owned<X509> certificate = nullptr;
};

Owned<EVP_PKEY> ed25519_key(const CaSeed& seed) {
  return Owned<EVP_PKEY>(
      EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, seed.data(), seed.size()));
}

// Creates the key from its DER form (RFC 5915), because OpenSSL then computes the public key
// itself.
Owned<EVP_PKEY> p256_key(const CaSeed& seed) {
  constexpr std::array<std::uint8_t, 7> kHead = {0x30, 0x31, 0x02, 0x01, 0x01, 0x04, 0x20};
  constexpr std::array<std::uint8_t, 12> kCurve = {0xa0, 0x0a, 0x06, 0x08, 0x2a, 0x86,
                                                   0x48, 0xce, 0x3d, 0x03, 0x01, 0x07};
  std::array<std::uint8_t, kHead.size() + std::tuple_size_v<CaSeed> + kCurve.size()> der;
  auto* const key = std::copy(kHead.begin(), kHead.end(), der.begin());
  std::copy(kCurve.begin(), kCurve.end(), std::copy(seed.begin(), seed.end(), key));
  *key &= 0x7f;  // a private key must be smaller than the order of the curve
  const std::uint8_t* at = der.data();
  return Owned<EVP_PKEY>(d2i_PrivateKey(EVP_PKEY_EC, nullptr, &at, static_cast<long>(der.size())));
}

void set_name(X509_NAME* name, const std::string& common_name) {
  const std::string text = common_name.substr(0, 64);  // X.520 allows 64 characters
  const auto* bytes = reinterpret_cast<const unsigned char*>(text.data());
  CHECK(X509_NAME_add_entry_by_NID(name, NID_commonName, MBSTRING_UTF8, bytes,
                                   static_cast<int>(text.size()), -1, 0) == 1);
}

Owned<X509> blank(EVP_PKEY* public_key, const std::string& subject, const std::string& issuer,
                  std::uint64_t serial) {
  Owned<X509> certificate(X509_new());
  CHECK(certificate != nullptr);
  X509* const c = certificate.get();
  CHECK(X509_set_version(c, X509_VERSION_3) == 1);
  CHECK(ASN1_INTEGER_set_uint64(X509_get_serialNumber(c), serial) == 1);
  CHECK(ASN1_TIME_set(X509_getm_notBefore(c), kCaFrom) != nullptr);
  CHECK(ASN1_TIME_set(X509_getm_notAfter(c), kCaTo) != nullptr);
  set_name(X509_get_subject_name(c), subject);
  set_name(X509_get_issuer_name(c), issuer);
  CHECK(X509_set_pubkey(c, public_key) == 1);
  return certificate;
}

void extend(X509* certificate, X509* issuer, int nid, const std::string& value) {
  X509V3_CTX context;
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  const Owned<X509_EXTENSION> extension(X509V3_EXT_conf_nid(nullptr, &context, nid, value.c_str()));
  CHECK(extension != nullptr);
  CHECK(X509_add_ext(certificate, extension.get(), -1) == 1);
}

template <class Write>
std::string pem(Write write) {
  const Owned<BIO> bio(BIO_new(BIO_s_mem()));
  CHECK(bio != nullptr && write(bio.get()) == 1);
  char* data = nullptr;
  const long size = BIO_get_mem_data(bio.get(), &data);
  return std::string(data, static_cast<std::size_t>(size));
}

void sign(X509* certificate, const Authority& by) {
  CHECK(X509_sign(certificate, by.key.get(), by.digest) > 0);
}

// Adds all key identifiers and critical flags of RFC 5280, because Python 3.13 rejects a
// certificate without them.
Authority with_certificate(Authority ca) {
  CHECK(ca.key != nullptr);
  ca.certificate = blank(ca.key.get(), ca.name, ca.name, 1);
  X509* const c = ca.certificate.get();
  extend(c, c, NID_basic_constraints, "critical,CA:TRUE");
  extend(c, c, NID_key_usage, "critical,keyCertSign,cRLSign");
  extend(c, c, NID_subject_key_identifier, "hash");
  extend(c, c, NID_authority_key_identifier, "keyid:always");
  sign(c, ca);
  return ca;
}

Authority etcd_ca(const CaSeed& seed, const std::string& app) {
  return with_certificate({"fluxpg " + app, ed25519_key(seed)});
}
Authority postgres_ca(const CaSeed& seed, const std::string& app) {
  return with_certificate({"fluxpg PostgreSQL " + app, p256_key(seed), EVP_sha256()});
}

std::string pem(X509* certificate) {
  return pem([&](BIO* bio) { return PEM_write_bio_X509(bio, certificate); });
}

struct Subject {
  std::string name;
  std::string usage;
  std::string names;  // further names and addresses; may be empty
};

// Creates a pair. Its key has the same type as the key of the CA.
Pair issue(const Authority& ca, const Subject& subject, std::uint64_t serial) {
  const Owned<EVP_PKEY> key(ca.digest == nullptr
                                ? EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519")
                                : EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
  CHECK(key != nullptr);
  const Owned<X509> certificate = blank(key.get(), subject.name, ca.name, serial);
  X509* const c = certificate.get();
  X509* const issuer = ca.certificate.get();
  extend(c, issuer, NID_basic_constraints, "critical,CA:FALSE");
  extend(c, issuer, NID_key_usage, "critical,digitalSignature");
  extend(c, issuer, NID_ext_key_usage, subject.usage);
  extend(c, issuer, NID_subject_key_identifier, "hash");
  extend(c, issuer, NID_authority_key_identifier, "keyid:always");
  if (!subject.names.empty())
    extend(c, issuer, NID_subject_alt_name, subject.names);
  sign(c, ca);
  return {pem(c), pem([&](BIO* bio) {
            return PEM_write_bio_PrivateKey(bio, key.get(), nullptr, nullptr, 0, nullptr, nullptr);
          })};
}

bool fits_certificate(const std::string& name) {
  const auto is_allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '.' || c == '-' || c == '_';
  };
  return !name.empty() && std::ranges::all_of(name, is_allowed);
}

std::string server_names(const std::string& host_name, const std::vector<std::string>& addresses) {
  std::string names = "DNS:" + host_name + ",DNS:localhost,IP:127.0.0.1";
  for (const std::string& address : addresses) {
    if (is_ipv4(address)) {
      names += ",IP:" + address;
    } else if (fits_certificate(address)) {
      names += ",DNS:" + address;
    }
  }
  return names;
}

}  // namespace

std::string ca_certificate(const CaSeed& seed, const std::string& app) {
  return pem(etcd_ca(seed, app).certificate.get());
}

NodePairs mint(const CaSeed& seed, const std::string& app, const std::string& host_name,
               const std::vector<std::string>& addresses, std::uint64_t serial) {
  const Authority ca = etcd_ca(seed, app);
  // etcd also uses the server's pair as a client: its gateway calls etcd itself with it, and etcd
  // 3.4 calls its peers.
  Pair server =
      issue(ca, {host_name, "serverAuth,clientAuth", server_names(host_name, addresses)}, serial);
  Pair client = issue(ca, {host_name + " client", "clientAuth", ""}, serial ^ 1);
  return {std::move(server), std::move(client)};
}

std::string postgres_ca_certificate(const CaSeed& seed, const std::string& app) {
  return pem(postgres_ca(seed, app).certificate.get());
}

Pair mint_postgres(const CaSeed& seed, const std::string& app, const std::string& host_name,
                   const std::vector<std::string>& addresses, std::uint64_t serial) {
  return issue(postgres_ca(seed, app),
               {host_name, "serverAuth,clientAuth", server_names(host_name, addresses)}, serial);
}

}  // namespace fluxpg::render
