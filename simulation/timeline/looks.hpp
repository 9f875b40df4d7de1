// Text, CSS class and legend for each state and event.
#pragma once

#include <string>

#include "simulation/timeline/timeline.hpp"

namespace fluxpg::timeline {

// Uses the colours of Okabe and Ito, which colour-blind readers can distinguish. Each bar also
// shows its state as a word.
struct StateLook {
  const char* word;
  const char* css;
  const char* legend;  // nullptr: the word is enough
};
const StateLook& look(State state);

struct MarkLook {
  const char* css;
  const char* shape;  // an SVG path around 0,0, 12 pixels wide
  const char* legend;
  int importance;
};
const MarkLook& look(MarkKind kind);

// Content of the <style> element.
const char* style_sheet();

}  // namespace fluxpg::timeline
