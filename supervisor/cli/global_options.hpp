// Knows which of fluxpgctl's global options each verb honours, so that no verb ignores one.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace fluxpg::cli {

struct Invocation {
  std::string verb;                            // with its subcommand, such as "upgrade check"
  std::map<std::string, std::string> options;  // the global ones that were given, with their values
  std::vector<std::string> passed_on = {};     // the words for another program
};

// Why the command must not run, as one sentence; empty: it may. An unknown verb honours no option.
std::string refusal_of(const Invocation& invocation);

}  // namespace fluxpg::cli
