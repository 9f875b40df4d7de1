// Reads any text as a configuration file, as variables (NAME=VALUE on each line), and as POSTGRES_SETTINGS. An error is one line.
#include <sys/mman.h>
#include <unistd.h>

#include "base/check.hpp"
#include "supervisor/daemon/config/config.hpp"
#include "supervisor/daemon/config/postgres_settings.hpp"
#include "tests/fuzz/checks.hpp"

using namespace fluxpg;

namespace {

// The path of a file in memory with this content.
std::string as_file(const std::string& text) {
  static const int kFile = ::memfd_create("settings", 0);
  CHECK(::ftruncate(kFile, 0) == 0 && ::pwrite(kFile, text.data(), text.size(), 0) == static_cast<ssize_t>(text.size()));
  return "/proc/self/fd/" + std::to_string(kFile);
}

void load(const std::string& file, const std::string& variables) {
  const std::string lines = "\n" + variables + "\n";
  const auto loaded = daemon::load_settings(file, [&](const std::string& name) -> std::optional<std::string> {
    const std::size_t found = lines.find("\n" + name + "=");
    if (found == std::string::npos) return std::nullopt;
    const std::size_t start = found + name.size() + 2;
    return lines.substr(start, lines.find('\n', start) - start);
  });
  CHECK(loaded ? !loaded->settings.secrets.empty() : fuzz::is_one_line(loaded.error()));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  load(as_file(text), "");
  load("", text);
  const auto parameters = daemon::postgres_settings(" " + text);  // with the space it is never a path
  CHECK(parameters ? !parameters->contains("synchronous_standby_names") : fuzz::is_one_line(parameters.error()));
  return 0;
}
