// Prints the key that can only read, and checks that it belongs to the app that was named.
#pragma once

#include <optional>
#include <string>

#include "supervisor/cli/remote.hpp"

namespace fluxpg::cli {

// Returns the exit code.
int print_reader_key(const std::string& app);
// The keys of a secret depend on the app's name, so no other app answers. But a reader key opens
// its own app under any name. Silent nodes are no failure here.
std::optional<Failure> other_app_of_key(const Target& target);

}  // namespace fluxpg::cli
