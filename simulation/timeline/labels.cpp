#include "simulation/timeline/labels.hpp"

#include <algorithm>

namespace fluxpg::timeline {

namespace {

constexpr double kGap = 18;  // a symbol and some space
// Per lane; more texts are unreadable, and take long to place.
constexpr std::size_t kMostLabels = 150;

bool overlap(const Label& a, const Label& b) {
  return a.left() < b.right() + kGap && b.left() < a.right() + kGap;
}

// Puts later texts into higher rows, so that the line from an event to its bar crosses no text,
// except near the right end.
std::size_t stack(std::vector<Label>& labels) {
  std::vector<Label*> order;
  for (std::size_t i = labels.size(); i-- > 0;) {
    if (labels[i].shown && !labels[i].before)
      order.push_back(&labels[i]);
  }
  for (Label& label : labels) {
    if (label.shown && label.before)
      order.push_back(&label);
  }
  std::size_t rows = 0;
  for (std::size_t i = 0; i < order.size(); ++i) {
    order[i]->row = 0;
    for (std::size_t below = 0; below < i; ++below) {
      if (overlap(*order[i], *order[below]))
        order[i]->row = std::max(order[i]->row, order[below]->row + 1);
    }
    rows = std::max(rows, order[i]->row + 1);
  }
  return rows;
}

}  // namespace

std::size_t place(std::vector<Label>& labels, std::size_t most_rows) {
  std::stable_sort(labels.begin(), labels.end(),
                   [](const Label& a, const Label& b) { return a.x < b.x; });
  std::vector<Label*> by_importance;
  for (Label& label : labels) {
    label.before = label.x + label.width > label.end;
    label.shown = false;
    by_importance.push_back(&label);
  }
  std::stable_sort(by_importance.begin(), by_importance.end(),
                   [](const Label* a, const Label* b) { return a->importance > b->importance; });
  if (by_importance.size() > kMostLabels)
    by_importance.resize(kMostLabels);
  for (Label* label : by_importance) {
    label->shown = true;
    if (stack(labels) > most_rows)
      label->shown = false;
  }
  return stack(labels);
}

}  // namespace fluxpg::timeline
