// Makes a router that asks for one lease, and goes on reading after its end. The harness must notice the old reads.
#include "base/guard.hpp"

namespace {

[[maybe_unused]] const auto disabled = fluxpg::disabled_guard = fluxpg::Guard::kReadNeedsLease;

}  // namespace
