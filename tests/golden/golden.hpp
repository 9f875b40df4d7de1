// Compares a text with a file in tests/golden. With UPDATE_GOLDEN=1 it writes the file instead.
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <sstream>
#include <string>

#include "tests/support/paths.hpp"

namespace fluxpg {

inline void expect_golden(const std::string& name, const std::string& text) {
  const std::string path = in_repository("tests/golden/" + name);
  if (std::getenv("UPDATE_GOLDEN") != nullptr) {
    std::ofstream(path) << text;
    FAIL() << path << " was rewritten";
  }
  std::ifstream file(path);
  ASSERT_TRUE(file) << path << " cannot be read";
  std::ostringstream expected;
  expected << file.rdbuf();
  EXPECT_EQ(text, expected.str()) << path;
}

}  // namespace fluxpg
