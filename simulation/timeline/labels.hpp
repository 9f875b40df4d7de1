// Places the texts of a lane so that they don't overlap.
#pragma once

#include <cstddef>
#include <vector>

namespace fluxpg::timeline {

struct Label {
  std::size_t event = 0;  // index for the caller
  double x = 0;           // position of the event and its symbol
  double width = 0;       // width of the text
  int importance = 0;     // less important texts are omitted first
  double end = 0;         // right limit: the end of the page, or a shortened period
  // Result: the text is to the left of the symbol, because it does not fit to the right.
  bool before = false;
  std::size_t row = 0;  // result: 0 is the row next to the bars
  bool shown = true;    // result
  double left() const { return before ? x - width : x; }
  double right() const { return before ? x : x + width; }
};

// Sorts the labels by x, and returns the number of rows.
std::size_t place(std::vector<Label>& labels, std::size_t most_rows);

}  // namespace fluxpg::timeline
