#include "supervisor/daemon/runtime/downtime.hpp"

#include <sys/stat.h>

#include <fstream>

namespace fluxpg::daemon {

namespace {
constexpr Duration kTouchEvery = seconds(10);
}  // namespace

Downtime::Downtime(const Context& context)
    : context_(context), file_(context.settings.data_dir + "/last-run") {
  struct stat found {};
  if (::stat(file_.c_str(), &found) == 0) {
    const Duration since = context.now().wall - wall_from_unix_ms(found.st_mtime * 1000);
    length_ = since < Duration{} ? length_ : since;
  }
  touch_later();
}

// The first touch waits, too, so that the agent has saved its doubt by then.
void Downtime::touch_later() {
  context_.later(kTouchEvery, [this] {
    touching_.run([file = file_] { return std::ofstream(file).good(); }, [](bool) {});
    touch_later();
  });
}

}  // namespace fluxpg::daemon
