// Finds out from the variables of an old app's components how they log in to its PostgreSQL.
#pragma once

#include <string>
#include <vector>

#include "supervisor/cli/init/old_app.hpp"

namespace fluxpg::init {

// What the variables do not show is empty.
struct OldLogin {
  std::string origin;  // "VARIABLE of the component NAME"
  std::string place;   // HOST or HOST:PORT, in lower case
  std::string database;
  std::string user;
  std::string password;
  // Only for a group of variables. The application may not have set the second one.
  std::string host_variable = {};
  std::string port_variable = {};
  std::string component = {};
};

// Reads connection URLs, and groups of variables with a common prefix, such as DB_HOST, DB_NAME and
// DB_USER.
// Only those count that lead to the app's own server, by the component's name or by one of `hosts`.
std::vector<OldLogin> find_old_logins(const OldApp& app, const std::vector<std::string>& hosts);

}  // namespace fluxpg::init
