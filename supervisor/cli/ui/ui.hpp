// `fluxpgctl ui`: keeps asking all nodes, and serves the page that shows their answers.
#pragma once

#include <string>

#include "supervisor/cli/all_nodes.hpp"

namespace fluxpg::cli::ui {

constexpr const char* kDefaultListen = "127.0.0.1:8432";

// Returns only if it cannot start. SIGINT and SIGTERM end the program with exit code 0.
Failure serve_page(const Target& target, const std::string& listen);

}  // namespace fluxpg::cli::ui
