#include "supervisor/daemon/diagnosis/log_tail.hpp"

#include <filesystem>
#include <fstream>
#include <utility>

namespace fluxpg::runtime {

namespace {

constexpr std::uintmax_t kMostLogBytes = 256 << 10;

std::uintmax_t log_size(const std::string& path) {
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  return error ? 0 : size;
}

}  // namespace

void LogTail::skip(const std::string& path) {
  path_ = path;
  offset_ = log_size(path);
}

std::vector<std::string> LogTail::read(const std::string& path) {
  const std::uintmax_t size = log_size(path);
  if (std::exchange(path_, path) != path || size < offset_) offset_ = 0;
  if (size == offset_) return {};
  bool inside_line = size - offset_ > kMostLogBytes;
  if (inside_line) offset_ = size - kMostLogBytes;
  std::ifstream file(path, std::ios::binary);
  file.seekg(static_cast<std::streamoff>(offset_));
  std::vector<std::string> lines;
  for (std::string line; offset_ < size && std::getline(file, line) && !file.eof();) {
    offset_ += line.size() + 1;
    if (!std::exchange(inside_line, false)) lines.push_back(line);
  }
  return lines;
}

}  // namespace fluxpg::runtime
