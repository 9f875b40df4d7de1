#include "supervisor/daemon/output/events/kept_file.hpp"

#include <filesystem>
#include <utility>

#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon::events {

namespace {
constexpr Duration kWriteAgain = seconds(30);
}  // namespace

KeptFile::KeptFile(const Context& context, std::string path, Owner owner)
    : context_(context),
      path_(std::move(path)),
      owner_(std::move(owner)),
      task_(context.timers),
      trouble_(context.log, path_ + " can be written again.") {}

void KeptFile::tick() {
  if (state_ == State::kUnread)
    read();
  if (state_ == State::kOpen && changed_ && context_.now().boot >= retry_at_)
    write();
}

void KeptFile::read() {
  using Content = Expected<std::string, std::string>;
  const auto work = [path = path_] {
    std::error_code error;
    if (!std::filesystem::exists(path, error))
      return Content("");
    Content content = read_file(path);
    if (!content)
      std::filesystem::rename(path, path + ".unreadable", error);
    return content;
  };
  const auto done = [this](const Content& content) {
    if (!content)
      context_.log.write(Level::kWarning, content.error() + " This node begins a new file.");
    state_ = owner_.load(content.value_or("")) ? State::kOpen : State::kForeign;
  };
  if (task_.run(work, done))
    state_ = State::kBusy;
}

void KeptFile::write() {
  const auto done = [this](const Done& written) {
    state_ = State::kOpen;
    trouble_.set(written ? "" : written.error() + " Its content stays in memory.");
    if (written)
      return;
    changed_ = true;
    retry_at_ = context_.now().boot + kWriteAgain;
  };
  if (!task_.run([path = path_,
                  content = owner_.content()] { return write_atomically(path, content, 0600); },
                 done))
    return;
  state_ = State::kBusy;
  changed_ = false;
}

}  // namespace fluxpg::daemon::events
