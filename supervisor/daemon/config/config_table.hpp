// Describes every setting in one table, and converts a setting from text and back.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "supervisor/daemon/config/config.hpp"

namespace fluxpg::daemon {

enum class Kind : std::uint8_t {
  kName,
  kPort,
  kNumber,
  kDuration,
  kFlag,
  kChoice,
  kAddress,
  kPath,
  kUrl,
  kText,
  kPassword,
  kSecrets,
  kNetworks,
  kNodes,
  kPlaces,
  kDay
};

// A function that returns the setting's field.
using Field = std::variant<std::string& (*)(Settings&), std::vector<std::string>& (*)(Settings&),
                           std::uint16_t& (*)(Settings&), std::uint32_t& (*)(Settings&),
                           std::size_t& (*)(Settings&), int& (*)(Settings&), bool& (*)(Settings&),
                           Duration& (*)(Settings&)>;

struct Row {
  const char* name;  // in YAML: "section.key", or "key" at the top level
  const char* env;   // "" if it can only be set in the file; "A|B": B is used if A is unset
  Kind kind;
  Field field;
  std::int64_t least;  // smallest number, port or duration (in nanoseconds)
  std::int64_t most;
  const char* choices;  // kChoice: "a|b"
  const char* help;
};

std::span<const Row> table();
bool is_secret(const Row& row);
// "default", "environment" or "FILE:LINE".
std::string source_of(const Loaded& loaded, const Row& row);

// Says what is allowed, such as "a port from 1 to 65535 is needed". Error messages end with it.
std::string allowed(const Row& row);
// Writes the text to the setting's field. If the text is not allowed, returns false and changes
// nothing.
bool set(Settings& settings, const Row& row, const std::string& text);
std::string get(const Settings& settings, const Row& row);

std::string to_text(Duration duration);

}  // namespace fluxpg::daemon
