// Writes a node's status as metrics, together with values that the status does not have.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "supervisor/core/interface/status.hpp"

namespace fluxpg::report {

// A name that ends in _total is a counter's.
struct Reading {
  std::string name;
  std::string help;
  double value = 0;
  std::map<std::string, std::string> labels = {};
};

// Readings of one name must follow each other.
std::string metrics(const supervisor::NodeStatus& snapshot, const std::vector<Reading>& readings);

}  // namespace fluxpg::report
