// Draws the timeline as an SVG picture.
#pragma once

#include <string>

#include "simulation/timeline/axis.hpp"
#include "simulation/timeline/timeline.hpp"

namespace fluxpg::timeline {

Axis axis_of(const Timeline& timeline);
std::string chart(const Timeline& timeline, const Axis& axis);

}  // namespace fluxpg::timeline
