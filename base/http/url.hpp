// The percent-encoding of URLs.
#pragma once

#include <string>

namespace fluxpg::http {

// A % without two hexadecimal digits stays, as in most drivers.
std::string percent_decoded(const std::string& text);
// Leaves only letters, digits and -._~ as they are.
std::string percent_encoded(const std::string& text);

}  // namespace fluxpg::http
