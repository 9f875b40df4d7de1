#include "supervisor/daemon/config/render/certificates.hpp"

#include <gtest/gtest.h>
#include <openssl/bio.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <memory>

namespace fluxpg::render {
namespace {

constexpr std::int64_t kNow = 1'800'000'000'000;  // 2027-01-15

CaSeed seed(std::uint8_t byte) {
  CaSeed result;
  result.fill(byte);
  return result;
}

using Certificate = std::unique_ptr<X509, decltype(&X509_free)>;

Certificate parse(const std::string& pem) {
  BIO* bio = BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()));
  Certificate certificate(PEM_read_bio_X509(bio, nullptr, nullptr, nullptr), X509_free);
  BIO_free(bio);
  return certificate;
}

// Verifies `leaf` like a strict TLS library, for this purpose, name and time. Returns the reason if
// it is refused.
std::string refusal(const std::string& leaf, const std::vector<std::string>& authorities, int purpose, std::int64_t at_ms,
                    const char* name = nullptr) {
  const Certificate certificate = parse(leaf);
  const std::unique_ptr<X509_STORE, decltype(&X509_STORE_free)> store(X509_STORE_new(), X509_STORE_free);
  for (const std::string& pem : authorities) X509_STORE_add_cert(store.get(), parse(pem).get());
  const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> context(X509_STORE_CTX_new(), X509_STORE_CTX_free);
  X509_STORE_CTX_init(context.get(), store.get(), certificate.get(), nullptr);
  X509_STORE_CTX_set_purpose(context.get(), purpose);
  X509_VERIFY_PARAM* const rules = X509_STORE_CTX_get0_param(context.get());
  X509_VERIFY_PARAM_set_flags(rules, X509_V_FLAG_X509_STRICT);
  X509_VERIFY_PARAM_set_time(rules, at_ms / 1000);
  if (name != nullptr) X509_VERIFY_PARAM_set1_host(rules, name, 0);
  if (X509_verify_cert(context.get()) == 1) return "";
  return X509_verify_cert_error_string(X509_STORE_CTX_get_error(context.get()));
}

NodePairs node(const CaSeed& ca, const std::string& app = "orders") { return mint(ca, app, "n-aa", {"198.18.0.11", "172.17.0.2"}, 77); }

TEST(Ca, IsEqualOnAllNodes) {
  EXPECT_EQ(ca_certificate(seed(1), "orders"), ca_certificate(seed(1), "orders"));
  EXPECT_NE(ca_certificate(seed(1), "orders"), ca_certificate(seed(2), "orders"));
  EXPECT_NE(ca_certificate(seed(1), "orders"), ca_certificate(seed(1), "other"));
}

TEST(Ca, AcceptsLongAppName) {
  const std::string app(120, 'a');
  EXPECT_EQ(refusal(node(seed(1), app).server.certificate, {ca_certificate(seed(1), app)}, X509_PURPOSE_SSL_SERVER, kNow), "");
}

TEST(NodePairs, ServerHasAllNames) {
  const std::string ca = ca_certificate(seed(1), "orders");
  const std::string server = node(seed(1)).server.certificate;
  EXPECT_EQ(refusal(server, {ca}, X509_PURPOSE_SSL_SERVER, kNow, "n-aa"), "");
  EXPECT_EQ(refusal(server, {ca}, X509_PURPOSE_SSL_SERVER, kNow, "localhost"), "");
  EXPECT_EQ(refusal(server, {ca}, X509_PURPOSE_SSL_CLIENT, kNow), "");
  EXPECT_EQ(refusal(server, {ca}, X509_PURPOSE_SSL_SERVER, kNow, "n-bb"), "hostname mismatch");
  const Certificate certificate = parse(server);
  EXPECT_EQ(X509_check_ip_asc(certificate.get(), "198.18.0.11", 0), 1);
  EXPECT_EQ(X509_check_ip_asc(certificate.get(), "127.0.0.1", 0), 1);
  EXPECT_EQ(X509_check_ip_asc(certificate.get(), "198.18.0.12", 0), 0);
}

TEST(NodePairs, ClientCertificateCannotServe) {
  const std::string ca = ca_certificate(seed(1), "orders");
  const std::string client = node(seed(1)).client.certificate;
  EXPECT_EQ(refusal(client, {ca}, X509_PURPOSE_SSL_CLIENT, kNow), "");
  EXPECT_NE(refusal(client, {ca}, X509_PURPOSE_SSL_SERVER, kNow), "");
  EXPECT_EQ(X509_get_ext_by_NID(parse(client).get(), NID_subject_alt_name, -1), -1);
}

TEST(NodePairs, OtherSecretIsRefused) {
  EXPECT_NE(refusal(node(seed(2)).server.certificate, {ca_certificate(seed(1), "orders")}, X509_PURPOSE_SSL_SERVER, kNow), "");
}

// During a change of the secret, both CAs have the same name. The key identifier distinguishes
// them.
TEST(NodePairs, BothSecretsAreTrusted) {
  const std::vector<std::string> both{ca_certificate(seed(1), "orders"), ca_certificate(seed(2), "orders")};
  EXPECT_EQ(refusal(node(seed(1)).server.certificate, both, X509_PURPOSE_SSL_SERVER, kNow), "");
  EXPECT_EQ(refusal(node(seed(2)).server.certificate, both, X509_PURPOSE_SSL_SERVER, kNow), "");
}

TEST(NodePairs, ValidAsLongAsTheCaWhateverTheClockSaid) {
  const std::string ca = ca_certificate(seed(1), "orders");
  const std::string server = node(seed(1)).server.certificate;
  constexpr std::int64_t kFrom = 1'767'225'600'000, kTo = kFrom + 20LL * 365 * 86'400'000;
  EXPECT_EQ(refusal(server, {ca}, X509_PURPOSE_SSL_SERVER, kFrom + 1000), "");
  EXPECT_EQ(refusal(server, {ca}, X509_PURPOSE_SSL_SERVER, kTo - 1000), "");
  EXPECT_EQ(refusal(server, {ca}, X509_PURPOSE_SSL_SERVER, kTo + 1000), "certificate has expired");
}

Pair postgres(const CaSeed& ca) { return mint_postgres(ca, "orders", "n-aa", {"198.18.0.11"}, 77); }

TEST(PostgresPair, AnyNodesCaVerifiesIt) {
  CaSeed high = seed(0xff);  // above the order of the curve
  for (const CaSeed& ca : {seed(1), high}) {
    const std::string pair = postgres(ca).certificate;
    const std::string first = postgres_ca_certificate(ca, "orders");
    const std::string second = postgres_ca_certificate(ca, "orders");
    EXPECT_NE(first, second);  // signatures contain random numbers
    EXPECT_EQ(refusal(pair, {first}, X509_PURPOSE_SSL_SERVER, kNow, "localhost"), "");
    EXPECT_EQ(refusal(pair, {second}, X509_PURPOSE_SSL_SERVER, kNow, "localhost"), "");
  }
  EXPECT_NE(refusal(postgres(seed(1)).certificate, {postgres_ca_certificate(seed(2), "orders")}, X509_PURPOSE_SSL_SERVER, kNow), "");
}

// Libpq and PostgreSQL need this for SCRAM's channel binding.
TEST(PostgresPair, SignatureNamesItsHash) {
  int digest = 0;
  ASSERT_EQ(OBJ_find_sigid_algs(X509_get_signature_nid(parse(postgres(seed(1)).certificate).get()), &digest, nullptr), 1);
  EXPECT_EQ(digest, NID_sha256);
}

TEST(NodePairs, KeysAreNeverReused) { EXPECT_NE(node(seed(1)).server.key, node(seed(1)).server.key); }

}  // namespace
}  // namespace fluxpg::render
