// Says what planned work or a repair waits for.
#pragma once

#include <string>

#include "supervisor/core/interface/reasons/work.hpp"

namespace fluxpg::report {

// It follows "waits for".
std::string awaited(const supervisor::WorkWait& wait);

}  // namespace fluxpg::report
