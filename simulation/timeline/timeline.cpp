#include "simulation/timeline/timeline.hpp"

namespace fluxpg::timeline {

void observe(std::vector<Span>& spans, double at, State state, const std::string& note) {
  if (!spans.empty())
    spans.back().to = at;
  if (spans.empty() || spans.back().state != state || spans.back().note != note)
    spans.push_back({at, at, state, note});
}

}  // namespace fluxpg::timeline
