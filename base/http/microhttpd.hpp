// The calls of libmicrohttpd that our server and the mock of the Flux API share.
#pragma once

#include <microhttpd.h>

#include <memory>
#include <string>
#include <vector>

#include "base/http/server.hpp"

namespace fluxpg::http {

using Listener = std::unique_ptr<MHD_Daemon, decltype(&MHD_stop_daemon)>;

struct Callbacks {
  MHD_AccessHandlerCallback on_request = nullptr;
  MHD_AcceptPolicyCallback on_accept = nullptr;
  void* self = nullptr;  // the first argument of both
};
// `where` has an IPv4 address. The error is a reason, such as "Address already in use".
Expected<Listener, std::string> listen(Endpoint where, unsigned flags, Callbacks callbacks,
                                       std::vector<MHD_OptionItem> options);
std::uint16_t port_of(const Listener& listener);

MHD_Result respond(MHD_Connection* connection, const Page& page);
// Sends `body` in place of the page's own, and frees it.
MHD_Result respond(MHD_Connection* connection, const Page& page, MHD_Response* body);

}  // namespace fluxpg::http
