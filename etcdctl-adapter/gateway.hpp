// Sends calls to etcd's JSON gateway and returns the answers.
#pragma once

#include <functional>
#include <string>

#include "base/http/client.hpp"
#include "etcdctl-adapter/types.hpp"

namespace fluxpg::etcd {

// Address of a member, such as "http://127.0.0.1:2379", and how to connect to it.
struct Access {
  std::string base_url;
  std::string resolve_to;  // see http::Request
  std::optional<http::Tls> tls;
};

// Calls `done` exactly once, within the deadline, from inside client.drive().
// A linearizable ListMembers needs two requests; see types.hpp.
void ask(http::Client& client, const Access& access, const Call& call, Duration deadline,
         std::function<void(Result)> done);

}  // namespace fluxpg::etcd
