// Reads the specification of a Flux app that runs Flux's own PostgreSQL image, and how its
// components log in to that. Each error is one sentence without a secret.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "supervisor/cli/init/old_app.hpp"
#include "supervisor/daemon/config/variables.hpp"

namespace fluxpg::init {

struct OldComponent {
  std::string name;
  daemon::Variables variables;
  std::map<std::string, std::string> published;  // the host's port for each port of the container
  std::map<std::string, double> resources;       // cpu, ram and hdd

  // Empty if the variable is not set.
  std::string value(const std::string& variable) const;
};

struct OldApp {
  std::string name;
  OldComponent server;  // it has the image flux-pg-cluster
  std::vector<OldComponent> clients;
  bool is_public = true;  // without Enterprise, the Flux API shows all its variables
};

// The path "-" is standard input. The file has the bare specification, or the answer of the Flux
// API.
Expected<OldApp, std::string> read_old_app(const std::string& path);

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
