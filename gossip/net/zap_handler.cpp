#include "gossip/net/zap_handler.hpp"

#include <zmq.h>

#include "base/check.hpp"

namespace fluxpg::net {

ZapHandler::ZapHandler(const Context& context, const std::vector<CurveKeys>& keys)
    : requests_(context, ZMQ_REP) {
  const auto accept = [this](const std::string& key, const char* name) {
    std::uint8_t raw[32];
    CHECK(zmq_z85_decode(raw, key.c_str()) != nullptr);
    clients_.emplace(std::string(reinterpret_cast<const char*>(raw), sizeof raw), name);
  };
  for (const CurveKeys& key : keys) {
    accept(key.client_public, kNode);
    accept(key.reader_public, kReader);
  }
  if (requests_)
    CHECK(requests_.bind("inproc://zeromq.zap.01") == 0);
}

std::size_t ZapHandler::serve() {
  std::size_t refused = 0;
  while (const auto request = requests_.receive()) {
    const char* name = name_of_client(*request);
    if (name == nullptr)
      ++refused;
    const std::string_view id =
        request->size() > 1 ? std::string_view((*request)[1]) : std::string_view();
    // Fields of ZAP's reply: version, request id, status code, status text, user id, metadata.
    if (name != nullptr)
      requests_.send({"1.0", id, "200", "", name, ""});
    if (name == nullptr)
      requests_.send({"1.0", id, "400", "unknown key", "", ""});
  }
  return refused;
}

// Fields of ZAP's request: version, request id, domain, address, routing id, mechanism,
// credentials.
const char* ZapHandler::name_of_client(const std::vector<std::string>& request) const {
  if (request.size() != 7 || request[0] != "1.0" || request[2] != kZapDomain ||
      request[5] != "CURVE")
    return nullptr;
  const auto known = clients_.find(request[6]);
  return known == clients_.end() ? nullptr : known->second;
}

}  // namespace fluxpg::net
