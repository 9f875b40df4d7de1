// What happens to the hosts of a Flux app in the course of years.
#pragma once

#include <cstdint>

#include "simulation/life/flux_app.hpp"

namespace fluxpg::simulation {

// From 1 to 7, and most often 3 or 5.
std::uint32_t random_instances(Random& random);
// `may_scale`: the event may be a change of `instances`.
void play_random_event(FluxApp& app, bool may_scale);
// Two backends give wrong answers for this time.
void let_backends_lie(FluxApp& app, Duration lasts);

}  // namespace fluxpg::simulation
