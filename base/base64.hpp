// Converts between bytes and Base64, with the standard alphabet and padding.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace fluxpg {

std::string to_base64(std::string_view bytes);
// nullopt: the text is no Base64.
std::optional<std::string> from_base64(std::string_view text);

}  // namespace fluxpg
