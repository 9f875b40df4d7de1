// Names the safety rules of the module and the pool, so that a test can show what happens without.
//
// With FLUXPG_MUTANTS, the variable FLUXPG_MUTANT turns one rule off. The image is compiled without
// it. There holds() is always true, so no real cluster can run without a rule.
// tests/checked/test_mutants.py names the test that fails for each one.
#pragma once

#ifdef FLUXPG_MUTANTS

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

static inline bool holds(const char* rule) {
  const char* mutant = getenv("FLUXPG_MUTANT");
  return mutant == NULL || strcmp(mutant, rule) != 0;
}

#else
#define holds(rule) true
#endif
