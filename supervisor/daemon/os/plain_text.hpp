// Makes a text from outside fit for `status`, the journal and a report.
#pragma once

#include <string>
#include <string_view>

namespace fluxpg::daemon {

// Valid UTF-8 without control characters, of at most `bytes`. A shortened text ends with "...".
std::string plain_text(std::string_view text, std::size_t bytes);

}  // namespace fluxpg::daemon
