// Turns the head of a request into the bytes of its answer. No I/O.
//
// There is only GET and HEAD, and one request on a connection. No header but Host has any effect,
// so a client cannot choose how much work an answer is.
#pragma once

#include <string>

#include "base/http/server.hpp"

namespace fluxpg::http {

// `head` has the empty line that ends it. `from` is the client's address.
std::string answer_to(const std::string& head, const std::string& from,
                      const Server::Handler& handler);

}  // namespace fluxpg::http
