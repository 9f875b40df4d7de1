// Runs one program with a list of arguments and waits for it. No shell is involved.
#pragma once

#include <string>
#include <vector>

#include "base/time.hpp"

namespace fluxpg::harness {

using Words = std::vector<std::string>;
inline void append(Words& words, const Words& more) {
  words.insert(words.end(), more.begin(), more.end());
}

struct Output {
  int exit_code = 0;  // 127: the program could not start; 124: it was killed at the deadline
  std::string out;
  std::string err;
  bool ok() const { return exit_code == 0; }
};

// The default deadline is long, because Docker can need a minute on a busy machine.
Output run(const Words& words, Duration deadline = minutes(3));
// Returns the output without the last newline. Throws a Failure unless the exit code is 0.
std::string must_run(const Words& words, Duration deadline = minutes(3));

std::vector<std::string> lines_of(const std::string& text);

}  // namespace fluxpg::harness
