#include "supervisor/daemon/os/plain_text.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/text.hpp"

namespace fluxpg::daemon {

std::string plain_text(std::string_view text, std::size_t bytes) {
  const std::string quoted = nlohmann::json(std::string(text))
                                 .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  std::string result = printable(nlohmann::json::parse(quoted).get<std::string>());
  if (result.size() <= bytes)
    return result;
  std::size_t end = std::max<std::size_t>(bytes, 3) - 3;
  while (end > 0 && (static_cast<unsigned char>(result[end]) & 0xc0) == 0x80)
    --end;
  return result.substr(0, end) + "...";
}

}  // namespace fluxpg::daemon
