// Escapes, measures and shortens text for the page.
#pragma once

#include <string>
#include <string_view>

namespace fluxpg::timeline {

// Escapes text for elements and attributes. Control characters become spaces, because HTML forbids
// some of them.
std::string escape(std::string_view text);
std::string decimal(double number, int digits);
// Estimated width in pixels, slightly too large.
double width_of(std::string_view text, double font_size);
// Cuts the text and adds an ellipsis if it is too wide.
std::string shortened(std::string_view text, double font_size, double width);

}  // namespace fluxpg::timeline
