// Derives all keys that come from the cluster secret, and loads the node's own signing key.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/expected.hpp"
#include "base/signing.hpp"

namespace fluxpg::net {

// All other keys of the cluster are derived from this one. Argon2id computes it from one secret and
// the app's name. That takes about 0.1 s and 64 MB of memory, so that guessing a secret is slow.
struct MasterKey {
  std::array<std::uint8_t, 32> bytes{};
};
// The error never contains the secret.
Expected<MasterKey, std::string> derive_master_key(std::string_view secret, std::string_view app);

// Keys for encrypted connections. A node uses the server pair to accept them, and the client pair
// to open them. All nodes with the same secret have the same keys. A client with the reader pair
// may only ask for the status.
struct CurveKeys {
  std::string server_public, server_secret;  // Z85, 40 characters
  std::string client_public, client_secret;
  std::string reader_public, reader_secret;
};
CurveKeys curve_keys(const MasterKey& master);
// What a monitoring program needs to ask for the status: 128 hex digits.
std::string reader_key(const CurveKeys& keys);
// The keys of a client that has only this text; nullopt: the text is something else.
std::optional<CurveKeys> keys_of_reader(std::string_view reader_key);
// Private keys of two certificate authorities: an Ed25519 key for etcd, and a P-256 key for
// PostgreSQL.
std::array<std::uint8_t, 32> ca_seed(const MasterKey& master);
std::array<std::uint8_t, 32> postgres_ca_seed(const MasterKey& master);

// Loads the Ed25519 key that identifies this node, or creates it if the file does not exist. A
// damaged file is an error and is never replaced, because with a new key this would be a different
// node.
Expected<std::unique_ptr<Signing>, std::string> load_or_create_identity(const std::string& path);

}  // namespace fluxpg::net
