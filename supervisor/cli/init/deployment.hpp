// Turns a request into the variables and files of a new cluster. Each error is one sentence without
// a secret.
#pragma once

#include <string>
#include <string_view>

#include "supervisor/cli/init/init.hpp"
#include "supervisor/daemon/config/variables.hpp"

namespace fluxpg::init {

// True if the text has only letters, digits and these signs.
bool is_word(const std::string& text, std::string_view signs);
// For a message. An unusual name may need quotes, or be a misplaced secret, so the placeholder
// stands for it.
std::string shown_name(const std::string& name, const char* placeholder);

struct Deployment {
  daemon::Variables variables;
  daemon::Settings settings;  // what a node makes of them
};

// Adds new secrets to the defaults, then the request's assignments. Refuses what a node would
// refuse, or warn of.
Expected<Deployment, std::string> make_deployment(daemon::Variables defaults,
                                                  const Request& request);

struct Output {
  std::string text;
  std::string advice;  // how applications connect
};
std::string how_to_connect(const daemon::Settings& settings, const std::string& host);

// The text of .env for the user's own hosts.
Expected<Output, std::string> env_file(const Request& request);
// Writes .env and the compose file, or neither. Never replaces a file.
Expected<void, std::string> write_host_files(const std::string& folder, const std::string& env);

// The hosts' ports in a component that has not changed them.
gossip::Ports usual_ports_on_flux();
// The component as JSON, if it is within Flux's limits.
Expected<Output, std::string> flux_component(const Request& request);

}  // namespace fluxpg::init
