// Prints the output of fluxpgctl, and asks the person at the terminal.
#pragma once

#include <cstdio>
#include <optional>
#include <string>

namespace fluxpg::cli {

// Prints the text, and a line break if it does not end with one.
void print(std::FILE* to, const std::string& text);
// Lets SIGINT and SIGTERM end the program with exit code 0. The first process of a container
// ignores signals without a handler.
void exit_on_signals();
// Reads a line without showing it. nullopt: there is no terminal, or the person pressed Ctrl-C.
std::optional<std::string> ask_secret(const std::string& question);
// True if the person types y or yes. nullopt: there is no terminal.
std::optional<bool> ask_yes(const std::string& question);

}  // namespace fluxpg::cli
