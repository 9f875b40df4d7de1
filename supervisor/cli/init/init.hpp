// `fluxpgctl init` makes the files of a new cluster. It asks no node and no network.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace fluxpg::init {

// The command line, as it was typed.
struct Request {
  std::vector<std::string> nodes;
  bool flux = false;
  std::string app;
  std::string image;
  std::vector<std::string> assignments;  // NAME=VALUE
  std::string folder = ".";
  std::optional<double> cpu;
  std::optional<double> ram;
  std::optional<double> hdd;
  std::optional<std::string> old_specification;  // a path, or "-" for standard input
  std::vector<std::string> old_hosts;
  std::optional<std::string> old_database;
};

// Returns the exit code.
int run(const Request& request);

}  // namespace fluxpg::init
