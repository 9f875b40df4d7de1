// Writes Patroni's configuration file, for Patroni 3 and 4. It has passwords, so it needs mode 0600
// and the owner postgres.
#pragma once

#include <map>
#include <string>

#include "supervisor/core/interface/action.hpp"
#include "supervisor/daemon/config/own_node.hpp"

namespace fluxpg::render {

struct PatroniInputs {
  const daemon::Settings& settings;
  const daemon::Self& self;
  const supervisor::RunPatroni& run;
  daemon::TlsFiles tls = {};  // only the CA and the client's pair are used
  std::string pg_major = "17";
  bool keeps_data = false;           // Patroni must not rewind or delete it
  std::string postgresql_conf = {};  // path of the file with PostgreSQL's settings for this machine
  // For make-database; empty: plain initdb is enough.
  std::map<std::string, std::string> creation = {};
  // A command that Patroni runs in a new database, before any client or standby can reach it.
  std::string after_creation = {};
};

std::string patroni_yml(const PatroniInputs& inputs);

}  // namespace fluxpg::render
