#include "tests/support/paths.hpp"

namespace fluxpg {

std::string in_repository(const std::string& path) { return SOURCE_DIR "/" + path; }

std::string built_program(const std::string& name) { return PROGRAM_DIR "/" + name; }

}  // namespace fluxpg
