#include "supervisor/daemon/config/mounts.hpp"

#include <vector>

#include "base/text.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

std::string why_not_lasting(const std::string& folder) {
  constexpr std::size_t kRoot = 3, kMountPoint = 4;
  // Hex digits, by which Docker calls a volume without a name.
  constexpr std::size_t kAnonymousName = 64;
  std::string deepest;
  std::string why;
  for (const std::string& line : words_of(read_file("/proc/self/mountinfo").value_or(""), "\n")) {
    const std::vector<std::string> fields = words_of(line, " ");
    if (fields.size() <= kMountPoint || !(folder + "/").starts_with(fields[kMountPoint] + "/"))
      continue;
    if (fields[kMountPoint].size() < deepest.size())
      continue;
    deepest = fields[kMountPoint];
    const std::vector<std::string> root = words_of(fields[kRoot], "/");
    const bool is_anonymous = root.size() >= 2 && root.back() == "_data" &&
                              root[root.size() - 2].size() == kAnonymousName;
    why = is_anonymous                                  ? "it is a volume without a name"
          : line.find(" - tmpfs ") != std::string::npos ? "it lies in memory"
                                                        : "";
  }
  return deepest.empty() ? "it is no volume" : why;
}

}  // namespace fluxpg::daemon
