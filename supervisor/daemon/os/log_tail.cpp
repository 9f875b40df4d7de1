#include "supervisor/daemon/os/log_tail.hpp"

#include <sys/stat.h>

#include <filesystem>
#include <fstream>
#include <utility>

#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

namespace {

constexpr std::uintmax_t kMostLogBytes = 256 << 10;

LogTail::Position end_position(const std::string& path) {
  struct stat file {};
  if (::stat(path.c_str(), &file) != 0)
    return {};
  return {file.st_ino, static_cast<std::uintmax_t>(file.st_size)};
}

}  // namespace

void LogTail::skip(const std::string& path) {
  path_ = path;
  at_ = end_position(path);
  begun_.clear();
}

std::vector<std::string> LogTail::read(const std::string& path) {
  std::vector<std::string> lines;
  follow(path, kMostLogBytes, [&lines](const std::string& line) { lines.push_back(line); });
  return lines;
}

void LogTail::follow(const std::string& path, std::uintmax_t most, const Take& take) {
  const Position end = end_position(path);
  if (end.inode == 0)
    return;
  if (end.inode != at_.inode) {
    // supervisord renames its files, and PostgreSQL begins one of another name.
    bool found = false;
    for (const std::string& earlier : {path + ".2", path + ".1", path_ == path ? "" : path_}) {
      const Position its_end = end_position(earlier);
      if (its_end.inode == 0 || (!found && its_end.inode != at_.inode))
        continue;
      found = true;
      const std::string unfinished = read_up_to(earlier, its_end.offset, most, take);
      begun_ += unfinished;
      at_.offset = 0;
    }
  }
  if (end.inode != at_.inode || end.offset < at_.offset)
    at_ = {end.inode, 0};
  path_ = path;
  read_up_to(path, end.offset, most, take);
}

std::string LogTail::read_up_to(const std::string& path, std::uintmax_t size, std::uintmax_t most,
                                const Take& take) {
  if (size <= at_.offset)
    return "";
  bool inside_line = size - at_.offset > most;
  if (inside_line)
    at_.offset = size - most;
  std::ifstream file(path, std::ios::binary);
  file.seekg(static_cast<std::streamoff>(at_.offset));
  for (std::string line; at_.offset < size && std::getline(file, line);) {
    if (file.eof())
      return line.substr(0, begun_.empty() ? kMostLogBytes : 0);
    at_.offset += line.size() + 1;
    line.insert(0, std::exchange(begun_, ""));
    const bool is_rest_of_line = std::exchange(inside_line, false);
    if (!is_rest_of_line)
      take(line);
  }
  return "";
}

std::string collected_log(const std::string& data_dir) {
  constexpr std::string_view kPlain = "stderr ";
  const std::string names = read_file(data_dir + "/current_logfiles").value_or("");
  if (!names.starts_with(kPlain))
    return "";
  return (std::filesystem::path(data_dir) /
          names.substr(kPlain.size(), names.find('\n') - kPlain.size()))
      .string();
}

}  // namespace fluxpg::daemon
