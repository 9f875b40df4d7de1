// Any state file is refused in one line, or gives a state that can be saved and read again.
#include "base/check.hpp"
#include "supervisor/daemon/os/state_file.hpp"
#include "tests/fuzz/checks.hpp"

using namespace fluxpg;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto read = [](const std::string& text) { return daemon::state_from_json(text, "state.json", "orders"); };
  const auto state = read(std::string(reinterpret_cast<const char*>(data), size));
  CHECK(state ? read(daemon::state_to_json(*state)) == state : fuzz::is_one_line(state.error()));
  return 0;
}
