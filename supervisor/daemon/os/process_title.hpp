// Reads the title of one of PostgreSQL's processes. A session's title has the names that its client
// has sent, even without a password.
#pragma once

#include <string_view>

namespace fluxpg::daemon {

// Such as "checkpointer" or "startup recovering 000000010000000000000007". Empty: the process
// serves a client, or is not PostgreSQL's.
inline std::string_view background_work(std::string_view title) {
  constexpr std::string_view kProgram = "postgres: ";
  // After the names, PostgreSQL always writes where the client is: "[local]" or "ADDRESS(PORT)".
  if (!title.starts_with(kProgram) || title.find_first_of("([") != std::string_view::npos)
    return "";
  title.remove_prefix(kProgram.size());
  const std::size_t cluster_name = title.find(": ");
  return cluster_name == std::string_view::npos ? title : title.substr(cluster_name + 2);
}

}  // namespace fluxpg::daemon
