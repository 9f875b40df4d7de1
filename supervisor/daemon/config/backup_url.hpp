// Reads BACKUP_URL, which stands for several BACKUP_... variables, because Flux allows only 20
// variables.
#pragma once

#include <string>

#include "supervisor/daemon/config/variables.hpp"

namespace fluxpg::daemon {

// The variables for s3://KEY:SECRET@ENDPOINT/BUCKET[/PATH][?NAME=VALUE&...]. `beside` has the
// variables that are set on their own.
// The error is one sentence without any part of the URL.
Expected<Variables, std::string> variables_of_backup_url(const std::string& url,
                                                         const Variables& beside);

}  // namespace fluxpg::daemon
