// Decides which clients may connect to this node. It implements ZAP, ZeroMQ's authentication
// protocol.
//
// Without this handler, ZeroMQ accepts every client that knows the server's public key.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "gossip/net/keys.hpp"
#include "gossip/net/sockets.hpp"

namespace fluxpg::net {

constexpr const char* kZapDomain = "fluxpg";
// ZeroMQ gives each message the name of its sender.
constexpr const char* kNode = "node";
constexpr const char* kReader = "reader";

// ZeroMQ sends one request per new connection to inproc://zeromq.zap.01. Only that connection waits
// for the answer.
class ZapHandler {
 public:
  // Create it before the server socket binds. Otherwise connections could skip the check.
  ZapHandler(const Context& context, const std::vector<CurveKeys>& keys);
  // Answers all waiting requests. Returns how many clients it refused.
  std::size_t serve();
  const Socket& socket() const { return requests_; }

 private:
  // What the client is called from now on; nullptr: it is refused.
  const char* name_of_client(const std::vector<std::string>& request) const;
  Socket requests_;
  // Accepted public keys, 32 bytes each, and what their owners are called.
  std::map<std::string, const char*> clients_;
};

}  // namespace fluxpg::net
