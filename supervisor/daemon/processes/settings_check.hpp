// Reads POSTGRES_SETTINGS, and tests them with a temporary PostgreSQL before their use.
#pragma once

#include <map>
#include <string>

#include "supervisor/daemon/platform/context.hpp"

namespace fluxpg::runtime {

using PostgresSettings = std::map<std::string, std::string>;

// Reads "work_mem=8MB, search_path='a,b'", separated by commas or lines, or the path of such a
// file. The error is one sentence.
Expected<PostgresSettings, std::string> postgres_settings(const std::string& text);

class SettingsCheck {
 public:
  explicit SettingsCheck(const Context& context) : context_(context) {}
  // The result arrives as PostgresSettingsChecked.
  void start();

 private:
  void end(const std::string& error);

  const Context& context_;
};

}  // namespace fluxpg::runtime
