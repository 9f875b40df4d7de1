#include "supervisor/daemon/os/files.hpp"

#include <fcntl.h>
#include <pwd.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

namespace fluxpg::daemon {

namespace {

std::unexpected<std::string> failed(const std::string& what, const std::string& path) {
  return unexpected(path + " cannot be " + what + ": " + std::strerror(errno) + ".");
}

bool write_all(int fd, std::string_view content) {
  while (!content.empty()) {
    const ssize_t n = ::write(fd, content.data(), content.size());
    if (n < 0 && errno == EINTR)
      continue;
    if (n <= 0)
      return false;
    content.remove_prefix(static_cast<std::size_t>(n));
  }
  return true;
}

// Makes the name of this file durable.
Done sync_name(const std::string& path) {
  const auto parent = std::filesystem::path(path).parent_path();
  const Descriptor directory(
      ::open(parent.empty() ? "." : parent.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!directory || ::fsync(directory.get()) != 0)
    return failed("made durable", path);
  return {};
}

// Changes the owner of a file, if fluxpgd is root and the user exists.
bool give_to(int fd, const std::string& owner) {
  if (owner.empty() || ::geteuid() != 0)
    return true;
  const auto user = user_named(owner);
  return !user || ::fchown(fd, user->id, user->group) == 0;
}

}  // namespace

std::optional<User> user_named(const std::string& name) {
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 16384> texts{};
  ::getpwnam_r(name.c_str(), &entry, texts.data(), texts.size(), &found);
  if (found == nullptr)
    return std::nullopt;
  return User{entry.pw_uid, entry.pw_gid};
}

bool is_there(const std::string& path) {
  std::error_code error;
  return std::filesystem::exists(path, error);
}

bool is_absent(const std::string& path) {
  std::error_code error;
  return !std::filesystem::exists(path, error) && !error;
}

std::error_code try_each_entry(const std::filesystem::path& directory, const EntryVisitor& visit) {
  std::error_code error;
  for (std::filesystem::directory_iterator it(directory, error), end; !error && it != end;
       it.increment(error))
    visit(*it);
  return error;
}

Expected<std::string, std::string> read_file(const std::string& path, std::size_t max_bytes) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file)
    return failed("read", path);
  std::string content;
  std::array<char, 16384> buffer;
  while (true) {
    const ssize_t n = ::read(file.get(), buffer.data(), buffer.size());
    if (n < 0 && errno == EINTR)
      continue;
    if (n < 0)
      return failed("read", path);
    if (n == 0)
      return content;
    content.append(buffer.data(), static_cast<std::size_t>(n));
    if (content.size() > max_bytes)
      return unexpected(path + " is larger than " + std::to_string(max_bytes) + " bytes.");
  }
}

Done write_atomically(const std::string& path, std::string_view content, mode_t mode,
                      const std::string& owner) {
  const std::string temporary = path + ".new";
  {
    // A crash may have left this file. It is overwritten, because fluxpgd never deletes files next
    // to data.
    const Descriptor file(
        ::open(temporary.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600));
    if (!file || ::fchmod(file.get(), 0600) != 0)
      return failed("written", temporary);
    if (!write_all(file.get(), content) || !give_to(file.get(), owner) ||
        ::fchmod(file.get(), mode) != 0 || ::fsync(file.get()) != 0) {
      return failed("written", temporary);
    }
  }
  if (::rename(temporary.c_str(), path.c_str()) != 0)
    return failed("replaced", path);
  return sync_name(path);
}

Expected<bool, std::string> write_if_changed(const std::string& path, const std::string& content,
                                             const std::string& owner) {
  if (read_file(path) == content)
    return false;
  auto done = make_directories(std::filesystem::path(path).parent_path().string(), 0755);
  if (done)
    done = write_atomically(path, content, 0600, owner);
  if (!done)
    return unexpected(done.error());
  return true;
}

Done write_in_place(const std::string& path, std::string_view content) {
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644));
  if (!file || !write_all(file.get(), content))
    return failed("written", path);
  if (::ftruncate(file.get(), static_cast<off_t>(content.size())) != 0)
    return failed("cut to its length", path);
  return {};
}

Done make_directories(const std::string& path, mode_t mode) {
  std::error_code error;
  const bool is_new = std::filesystem::create_directories(path, error);
  if (error)
    return unexpected("The directory " + path + " cannot be made: " + error.message() + ".");
  if (is_new && ::chmod(path.c_str(), mode) != 0)
    return failed("protected", path);
  return {};
}

Done rename_durably(const std::string& from, const std::string& to) {
  std::error_code error;
  if (std::filesystem::exists(to, error))
    return unexpected(from + " cannot be renamed: " + to + " exists already.");
  if (error)
    return unexpected(from + " cannot be renamed to " + to + ": " + error.message() + ".");
  if (::rename(from.c_str(), to.c_str()) != 0)
    return failed("renamed to " + to, from);
  return sync_name(to);
}

Expected<Descriptor, LockRefused> take_lock(const std::string& path) {
  Descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!file)
    return unexpected(LockRefused{path + " cannot be opened: " + std::strerror(errno) + "."});
  if (::flock(file.get(), LOCK_EX | LOCK_NB) == 0)
    return file;
  if (errno == EWOULDBLOCK)
    return unexpected(
        LockRefused{"Another fluxpgd already runs on this data: it holds " + path + ".", true});
  const std::string why = std::strerror(errno);
  return unexpected(LockRefused{path + " cannot be locked: " + why + "."});
}

}  // namespace fluxpg::daemon
