// Reads the clocks for the agent and the runtime.
#pragma once

#include "base/time.hpp"

namespace fluxpg::daemon {

Now read_clocks();

}  // namespace fluxpg::daemon
