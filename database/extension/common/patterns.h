// Looks for a name in a list of patterns.
#pragma once

#include <fnmatch.h>

// The list ends with NULL. In a pattern, * stands for any text.
static inline bool matches_any(const char* name, const char* const* patterns) {
  for (; *patterns != NULL; patterns++) {
    if (fnmatch(*patterns, name, 0) == 0)
      return true;
  }
  return false;
}
