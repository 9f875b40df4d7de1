// Warns of each of Debian's fixes that the image lacks. The image's build has written them down.
#include <fluxpg/contract.h>

#include <sstream>

#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/service.hpp"

namespace fluxpg::daemon {

namespace {

class MissingFixes final : public Service {
 public:
  MissingFixes() {
    // Outside the image there is no such file.
    std::istringstream lines(read_file(FLUXPG_MISSING_FIXES).value_or(""));
    for (std::string line; std::getline(lines, line);)
      sentences_.push_back(line);
  }

  void describe(supervisor::NodeStatus& status) const override {
    for (const std::string& sentence : sentences_)
      status.add({"image-lacks-fixes", status.self_name, sentence, supervisor::Severity::kWarning,
                  sentence});
  }

 private:
  std::vector<std::string> sentences_;
};

}  // namespace

std::unique_ptr<Service> make_missing_fixes(const Surroundings&) {
  return std::make_unique<MissingFixes>();
}

}  // namespace fluxpg::daemon
