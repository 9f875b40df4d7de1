#include "base/http/microhttpd.hpp"

#include <fcntl.h>

#include <cerrno>
#include <cstring>

#include "base/check.hpp"
#include "base/tcp_listener.hpp"

namespace fluxpg::http {

Expected<Listener, std::string> listen(Endpoint where, unsigned flags, Callbacks callbacks,
                                       std::vector<MHD_OptionItem> options) {
  // The library would not tell why it cannot have the port.
  const auto socket = listen_at(where);
  if (!socket)
    return unexpected(socket.error());
  const int copy = ::fcntl(socket->get(), F_DUPFD_CLOEXEC, 0);  // the library closes it
  if (copy < 0)
    return unexpected(std::string(std::strerror(errno)));
  options.push_back({MHD_OPTION_LISTEN_SOCKET, copy, nullptr});
  options.push_back({MHD_OPTION_END, 0, nullptr});
  MHD_Daemon* const daemon =
      MHD_start_daemon(flags, where.port, callbacks.on_accept, callbacks.self, callbacks.on_request,
                       callbacks.self, MHD_OPTION_ARRAY, options.data(), MHD_OPTION_END);
  if (daemon == nullptr)
    return unexpected(std::string("libmicrohttpd does not start"));
  return Listener(daemon, MHD_stop_daemon);
}

std::uint16_t port_of(const Listener& listener) {
  return MHD_get_daemon_info(listener.get(), MHD_DAEMON_INFO_BIND_PORT)->port;
}

MHD_Result respond(MHD_Connection* connection, const Page& page) {
  char* const text = const_cast<char*>(page.body.data());  // the library only copies it
  return respond(connection, page,
                 MHD_create_response_from_buffer(page.body.size(), text, MHD_RESPMEM_MUST_COPY));
}

MHD_Result respond(MHD_Connection* connection, const Page& page, MHD_Response* body) {
  CHECK(body != nullptr);
  MHD_add_response_header(body, MHD_HTTP_HEADER_CONTENT_TYPE, page.type.c_str());
  for (const auto& [name, value] : page.headers)
    MHD_add_response_header(body, name.c_str(), value.c_str());
  const MHD_Result result =
      MHD_queue_response(connection, static_cast<unsigned>(page.status), body);
  MHD_destroy_response(body);
  return result;
}

}  // namespace fluxpg::http
