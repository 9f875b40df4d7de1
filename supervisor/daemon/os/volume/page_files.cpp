#include "supervisor/daemon/os/volume/page_files.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <memory>
#include <string_view>

#include "base/descriptor.hpp"
#include "base/text.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

namespace {

constexpr std::size_t kReadAtOnce = 1 << 20;
constexpr std::uint32_t kPagesOfAFile = 131072;
constexpr std::size_t kChecksumAt = 8;
constexpr const char* kDigits = "0123456789";

// Such as 16384, 16384_vm or 16384.2, but not the files of temporary tables.
bool holds_pages(std::string_view name) {
  const std::size_t number = std::min(name.find_first_not_of(kDigits), name.size());
  std::string_view rest = name.substr(number);
  for (const std::string_view fork : {"_fsm", "_vm", "_init"})
    rest.remove_prefix(rest.starts_with(fork) ? fork.size() : 0);
  return number > 0 &&
         (rest.empty() || (rest.size() > 1 && rest[0] == '.' &&
                           rest.find_first_not_of(kDigits, 1) == std::string_view::npos));
}

// Descends so many levels, and takes the files there.
bool add_files(const std::string& data_dir, const std::string& folder, int levels,
               std::vector<PageFile>& files) {
  bool complete = true;
  const auto error = try_each_entry(data_dir + "/" + folder, [&](const DirectoryEntry& entry) {
    const std::string name = entry.path().filename();
    const std::string path = std::string(folder).append("/").append(name);
    std::error_code gone;
    if (levels > 0 && !name.starts_with("pgsql_tmp"))
      complete = add_files(data_dir, path, levels - 1, files) && complete;
    if (levels > 0 || !holds_pages(name))
      return;
    if (const std::uint64_t bytes = entry.file_size(gone); !gone && bytes > 0)
      files.push_back({path, bytes});
  });
  return complete && (!error || error == std::errc::no_such_file_or_directory ||
                      error == std::errc::not_a_directory);
}

// PostgreSQL adds pages of zeros to a file, and fills them later.
bool is_sound(char* page, std::uint32_t block) {
  std::uint16_t stored = 0;
  std::memcpy(&stored, page + kChecksumAt, sizeof stored);
  return stored == 0 ? std::all_of(page, page + kPageSize, [](char c) { return c == 0; })
                     : stored == pg_checksum_page(page, block);
}

// Some file systems refuse to read past their cache.
ssize_t read_directly(const std::string& file, char* into, std::size_t bytes,
                      std::uint64_t offset) {
  const auto read_with = [&](int flags) -> ssize_t {
    const Descriptor fd(::open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | flags));
    const ssize_t got = fd ? ::pread(fd.get(), into, bytes, static_cast<off_t>(offset)) : -1;
    return got < 0 ? -errno : got;
  };
  const ssize_t got = read_with(O_DIRECT);
  return got == -EINVAL ? read_with(0) : got;
}

}  // namespace

std::optional<std::vector<PageFile>> page_files(const std::string& data_dir) {
  std::vector<PageFile> files;
  if (!add_files(data_dir, "base", 1, files) || !add_files(data_dir, "global", 0, files) ||
      !add_files(data_dir, "pg_tblspc", 3, files))
    return std::nullopt;
  std::ranges::sort(files, {}, &PageFile::path);
  return files.empty() ? std::nullopt : std::optional(std::move(files));
}

PagesRead read_pages(const std::string& data_dir, const Place& from, std::uint64_t bytes) {
  const std::string file = data_dir + "/" + from.path;
  const std::size_t name = file.rfind('/'), dot = file.find('.', name);
  const auto first = dot == std::string::npos
                         ? 0
                         : static_cast<std::uint32_t>(std::atoi(&file[dot + 1])) * kPagesOfAFile;
  const std::unique_ptr<char, void (*)(void*)> buffer(
      static_cast<char*>(std::aligned_alloc(kPageSize, kReadAtOnce)), std::free);
  PagesRead out;
  out.failed = buffer == nullptr;
  const auto blame = [&](std::size_t content) {
    const bool unlogged = is_there(file.substr(0, file.find_first_of("._", name)) + "_init");
    out.bad = {{from.path, from.offset + out.bytes}, content, unlogged && !file.ends_with("_init")};
  };
  for (std::size_t step = kReadAtOnce; out.bytes < bytes && !out.bad && !out.failed;) {
    const std::size_t wanted = std::min<std::uint64_t>(step, bytes - out.bytes);
    const ssize_t got = read_directly(file, buffer.get(), wanted, from.offset + out.bytes);
    if (got == -EIO && wanted > kPageSize) {
      step = kPageSize;
      continue;
    }
    if (got == -EIO) {
      blame(0);
      out.bytes += kPageSize;
    }
    out.failed = got < 0 && got != -EIO && got != -ENOENT;
    for (std::size_t at = 0; static_cast<ssize_t>(at + kPageSize) <= got && !out.bad;
         at += kPageSize, out.bytes += kPageSize) {
      char* page = buffer.get() + at;
      if (!is_sound(page,
                    first + static_cast<std::uint32_t>((from.offset + out.bytes) / kPageSize)))
        blame(std::hash<std::string_view>()({page, kPageSize}));
    }
    if (got < static_cast<ssize_t>(wanted))
      break;
  }
  return out;
}

bool is_page_file(const std::string& path) {
  const std::vector<std::string> parts = words_of(path, "/");
  return parts.size() >= 2 && holds_pages(parts.back());
}

bool is_map(const std::string& path) {
  const std::string name = std::filesystem::path(path).stem();
  return name.ends_with("_fsm") || name.ends_with("_vm");
}

void clear_bad_pages(const std::string& data_dir, const std::string& path) {
  if (!is_map(path))
    return;
  const Descriptor fd(::open((data_dir + "/" + path).c_str(), O_WRONLY | O_CLOEXEC | O_NOFOLLOW));
  if (!fd)
    return;
  const std::array<char, kPageSize> zeros{};
  for (Place from{path, 0};
       const auto bad = read_pages(data_dir, from, kPagesOfAFile * kPageSize).bad;) {
    if (::pwrite(fd.get(), zeros.data(), zeros.size(), static_cast<off_t>(bad->place.offset)) < 0)
      break;
    from.offset = bad->place.offset + kPageSize;
  }
  ::fsync(fd.get());
}

Relation relation_of(const std::string& path) {
  const std::vector<std::string> parts = words_of(path, "/");
  const std::string file = parts.back().substr(0, parts.back().find_first_not_of(kDigits));
  if (parts.front() == "global")
    return {"1664", "0", file};
  return {parts.front() == "base" ? "0" : parts.at(1), parts.at(parts.size() - 2), file};
}

}  // namespace fluxpg::daemon
