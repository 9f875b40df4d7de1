// Writes files so that a crash at any moment leaves the old or the new content.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/descriptor.hpp"
#include "base/expected.hpp"

namespace fluxpg::daemon {

using Done = Expected<void, std::string>;  // the error is one sentence that names the file

struct User {
  uid_t id;
  gid_t group;
};
// Any thread may call it.
std::optional<User> user_named(const std::string& name);

// Both are false if that cannot be checked.
bool is_there(const std::string& path);
bool is_absent(const std::string& path);
using DirectoryEntry = std::filesystem::directory_entry;
using EntryVisitor = std::function<void(const DirectoryEntry&)>;
// Visits the entries in any order. Returns the error that has ended the listing early, if any.
std::error_code try_each_entry(const std::filesystem::path& directory, const EntryVisitor& visit);
// For callers to whom a directory that cannot be read is as good as an empty one.
inline void each_entry(const std::filesystem::path& directory, const EntryVisitor& visit) {
  (void)try_each_entry(directory, visit);
}
Expected<std::string, std::string> read_file(const std::string& path,
                                             std::size_t max_bytes = 1 << 20);
// Replaces the file as a whole. The new content is on disk when this returns. `owner` is a user
// name, or empty; it is ignored unless fluxpgd is root.
Done write_atomically(const std::string& path, std::string_view content, mode_t mode,
                      const std::string& owner = "");
// The same for a file that only its owner may read, with its folder. Returns true if it has
// changed.
Expected<bool, std::string> write_if_changed(const std::string& path, const std::string& content,
                                             const std::string& owner);
// Rewrites the file without replacing it. Needed for /etc/hosts, which is a bind mount in
// containers. The new content is written before the file is shortened.
Done write_in_place(const std::string& path, std::string_view content);
Done make_directories(const std::string& path, mode_t mode);
// Renames `from`. `to` must not exist. The new name is on disk when this returns.
Done rename_durably(const std::string& from, const std::string& to);

struct LockRefused {
  std::string sentence;
  // True: another process has it; false: the file could not be opened or locked.
  bool held = false;
};
// Allows only one daemon per data directory, because two with the same id would vote twice. The
// lock lasts as long as the descriptor.
Expected<Descriptor, LockRefused> take_lock(const std::string& path);

}  // namespace fluxpg::daemon
