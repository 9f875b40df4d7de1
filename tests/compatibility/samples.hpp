// Reads the samples that earlier versions wrote: samples/COMMIT/KIND/NAME.
#pragma once

#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

#include "supervisor/daemon/os/files.hpp"
#include "tests/support/paths.hpp"

namespace fluxpg::compatibility {

struct Sample {
  std::string commit;
  std::string name;  // without its extension
  std::string path;
  std::string text;

  std::string first_word() const { return name.substr(0, name.find('-')); }
};

// The samples of this kind from all commits. The test fails if there is none.
inline std::vector<Sample> samples_of(const std::string& kind) {
  std::vector<Sample> found;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(in_repository("tests/compatibility/samples"))) {
    const std::filesystem::path& path = entry.path();
    if (path.parent_path().filename() != kind) continue;
    found.push_back({path.parent_path().parent_path().filename(), path.stem(), path, daemon::read_file(path).value()});
  }
  EXPECT_FALSE(found.empty()) << "no sample of " << kind;
  return found;
}

}  // namespace fluxpg::compatibility
