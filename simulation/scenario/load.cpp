#include <fstream>
#include <sstream>

#include "simulation/scenario/parse.hpp"

namespace fluxpg::scenario {

Expected<Scenario, std::string> load(const std::string& file, const Known& known) {
  std::ifstream in(file);
  std::stringstream content;
  if (!in || !(content << in.rdbuf()))
    return unexpected(file + ":1: the file cannot be read, or is empty");
  return parse(content.str(), file, known);
}

}  // namespace fluxpg::scenario
