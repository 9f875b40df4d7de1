// Creates the cluster's certificates. Each node makes the same CA from the cluster secret, and
// signs its own certificates with it.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

namespace fluxpg::render {

using CaSeed = std::array<std::uint8_t, 32>;  // a private key; secret

// Returns the certificate of etcd's CA as PEM. It is the same on every node: its dates and serial
// number are fixed, and Ed25519 signatures are deterministic.
// While two secrets are valid, the file of trusted CAs has both certificates.
std::string ca_certificate(const CaSeed& seed, const std::string& app);

struct Pair {
  std::string certificate;  // PEM
  std::string key;          // PEM; secret
};

// etcd needs two pairs. If a client's certificate has names or addresses, etcd's peer port compares
// them with the sender's address. Behind a host's NAT, that is a different address. So the client's
// certificate has no names.
struct NodePairs {
  Pair server;
  Pair client;
};

// Creates both pairs, with new keys. The server's certificate is for `host_name`, `addresses`
// (IPv4), localhost and 127.0.0.1.
// They are valid as long as the CA, so that a wrong clock cannot spoil them. `serial` should be
// random.
NodePairs mint(const CaSeed& seed, const std::string& app, const std::string& host_name,
               const std::vector<std::string>& addresses, std::uint64_t serial);

// Returns the certificate of the CA for PostgreSQL, Patroni and HAProxy. Its key is P-256, because
// a password login with channel binding needs the hash function of the certificate's signature.
// Ed25519 has none.
// ECDSA signatures are random, so the bytes differ on each node. The key is the same, so a client
// that trusts one of them trusts every node.
std::string postgres_ca_certificate(const CaSeed& seed, const std::string& app);
// Creates PostgreSQL's pair. HAProxy and Patroni use it too, also as clients of other nodes.
// Besides the names of etcd's server, it has those under which applications reach the node, so
// `addresses` may also have host names. One that no certificate can have is left out.
Pair mint_postgres(const CaSeed& seed, const std::string& app, const std::string& host_name,
                   const std::vector<std::string>& addresses, std::uint64_t serial);

}  // namespace fluxpg::render
