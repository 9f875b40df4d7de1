#include "supervisor/daemon/performers/variables/scram.hpp"

#include <libpq-fe.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <openssl/sha.h>

#include <algorithm>
#include <memory>

#include "base/base64.hpp"
#include "base/check.hpp"
#include "base/ids.hpp"
#include "base/text.hpp"

namespace fluxpg::daemon::scram {

namespace {

constexpr int kIterations = 4096;  // PostgreSQL's default
// Any role can choose its own number, and must not stall the daemon.
constexpr std::uint64_t kMostIterations = 100'000;

const unsigned char* in(const std::string& text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}
unsigned char* out(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}
int length(const std::string& text) {
  return static_cast<int>(text.size());
}

// RFC 5802, in the format of RFC 5803.
std::string verifier_of(const std::string& password, const std::string& salt, int iterations) {
  std::string salted(SHA256_DIGEST_LENGTH, '\0');
  CHECK(PKCS5_PBKDF2_HMAC(password.data(), length(password), in(salt), length(salt), iterations,
                          EVP_sha256(), length(salted), out(salted)) == 1);
  std::string stored = salted;
  SHA256(in(hmac(salted, "Client Key")), SHA256_DIGEST_LENGTH, out(stored));
  return "SCRAM-SHA-256$" + std::to_string(iterations) + ":" + to_base64(salt) + "$" +
         to_base64(stored) + ":" + to_base64(hmac(salted, "Server Key"));
}

// The method, iterations, salt and two keys; empty if the text is not a verifier.
std::vector<std::string> fields(const std::string& text) {
  const auto parts = words_of(text, "$:");
  return parts.size() == 5 && parts[0] == "SCRAM-SHA-256" ? parts : std::vector<std::string>{};
}

}  // namespace

std::string hmac(const std::string& key, const std::string& text) {
  std::string result(SHA256_DIGEST_LENGTH, '\0');
  CHECK(HMAC(EVP_sha256(), key.data(), length(key), in(text), text.size(), out(result), nullptr) !=
        nullptr);
  return result;
}

std::string for_login(const std::string& password) {
  if (!fields(password).empty())
    return password;
  // libpq wants a connection object, but does not use its server. An invalid string gives one that
  // never connects.
  const std::unique_ptr<PGconn, void (*)(PGconn*)> unconnected(PQconnectStart("invalid"), PQfinish);
  const std::unique_ptr<char, void (*)(void*)> made(
      PQencryptPasswordConn(unconnected.get(), password.c_str(), "", "scram-sha-256"), PQfreemem);
  CHECK(made != nullptr);
  return made.get();
}

std::string of_bytes(const std::string& password) {
  std::string salt(16, '\0');
  CHECK(RAND_bytes(out(salt), length(salt)) == 1);
  return verifier_of(password, salt, kIterations);
}

bool matches(const std::string& verifier, const std::string& password) {
  const auto parts = fields(verifier);
  if (parts.empty())
    return false;
  if (verifier == password)
    return true;
  const std::uint64_t iterations = number_from_decimal(parts[1]).value_or(0);
  std::string salt = parts[2];
  const auto size = EVP_DecodeBlock(out(salt), in(parts[2]), length(parts[2])) -
                    std::ranges::count(parts[2], '=');
  if (iterations == 0 || iterations > kMostIterations || size <= 0)
    return false;
  salt.resize(static_cast<std::size_t>(size));
  return verifier == verifier_of(password, salt, static_cast<int>(iterations));
}

}  // namespace fluxpg::daemon::scram
