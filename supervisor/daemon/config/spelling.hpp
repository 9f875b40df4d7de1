// Turns a value as people type it into its one clean form. A second pass changes nothing.
#pragma once

#include <optional>
#include <string>

#include "supervisor/daemon/config/config_table.hpp"

namespace fluxpg::daemon::spelling {

// `choices` is a text such as "on|off".
bool is_one_of(const std::string& word, const char* choices);

// Without blanks, line ends and byte order marks at either end.
std::string trimmed(const std::string& text);
// The same, and without quotes around the whole, which `docker run --env-file` leaves.
std::string unquoted(const std::string& text);
std::string without_line_end(std::string text);
std::string without_byte_order_mark(const std::string& text);

std::optional<bool> flag(const std::string& text);
// Reads "2 min", "1h30m" and "1.5 hours".
std::optional<Duration> duration(const std::string& text);

// True for secrets and names in the database, in which any printable character may be meant.
bool is_verbatim(const Row& row);
// What is not understood stays, so that set() refuses it. Empty: the setting is not set.
std::string clean(const Row& row, const std::string& text);
// Why a refused value could mean several things; empty if that is not its fault.
std::string ambiguity(const Row& row, const std::string& text);

}  // namespace fluxpg::daemon::spelling
