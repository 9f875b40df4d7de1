// Reads POSTGRES_SETTINGS.
#pragma once

#include <map>
#include <string>

#include "base/expected.hpp"

namespace fluxpg::daemon {

using PostgresSettings = std::map<std::string, std::string>;

// Reads "work_mem=8MB, search_path='a,b'", separated by commas or lines, or the path of a file
// like postgresql.conf. The error is one sentence.
Expected<PostgresSettings, std::string> postgres_settings(const std::string& text);

}  // namespace fluxpg::daemon
