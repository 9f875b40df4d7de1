#include "supervisor/cli/log_files.hpp"

#include <fluxpg/contract.h>

#include <ctime>
#include <filesystem>
#include <utility>

#include "supervisor/daemon/config/spelling.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::cli {

namespace {

std::string file_of_program(const std::string& program) {
  if (program == "supervisord")
    return "supervisord.log";
  return (program == "fluxpgd" ? "updater" : program) + ".out.log";
}

std::uintmax_t size_of_log(const std::string& path) {
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  return error ? 0 : size;
}

// Such as ".497", "+01:00" or " -0530". Returns what must be added to the time in front of them.
std::int64_t fraction_and_zone_ms(const char* rest) {
  std::int64_t ms = 0;
  if (*rest == '.' || *rest == ',') {
    int weight = 100;
    for (++rest; *rest >= '0' && *rest <= '9'; ++rest, weight /= 10)
      ms += std::int64_t{*rest - '0'} * weight;
  }
  if (*rest == ' ')
    ++rest;
  std::tm zone{};
  if ((*rest == '+' || *rest == '-') && ::strptime(rest, "%z", &zone) != nullptr)
    ms -= zone.tm_gmtoff * 1000;
  return ms;
}

}  // namespace

const std::vector<std::string>& logging_programs() {
  static const std::vector<std::string> kPrograms = {"fluxpgd", "postgres",  "patroni",
                                                     "etcd",    "pgbouncer", "haproxy",
                                                     "router",  "backup",    "supervisord"};
  return kPrograms;
}

std::optional<std::int64_t> time_of_log_line(const std::string& line) {
  constexpr std::string_view kTimeOfEtcd = R"("ts":")";
  const std::size_t field =
      line.starts_with(R"({"level")") ? line.find(kTimeOfEtcd) : std::string::npos;
  const char* start = line.c_str() + (field == std::string::npos ? 0 : field + kTimeOfEtcd.size());
  // strptime would skip the tab with which PostgreSQL continues a statement.
  if (*start != '2')
    return std::nullopt;
  for (const char* format : {"%Y-%m-%dT%H:%M:%S", "%Y-%m-%d %H:%M:%S"}) {
    std::tm time{};
    if (const char* rest = ::strptime(start, format, &time))
      return ::timegm(&time) * 1000 + fraction_and_zone_ms(rest);
  }
  return std::nullopt;
}

// database/tools/fluxpg/data_directory.py writes that file. It may refuse PGDATA.
std::string data_directory_in_use() {
  const std::string noted =
      daemon::spelling::trimmed(daemon::read_file(FLUXPG_DATA_DIRECTORY_IN_USE).value_or(""));
  return noted.empty() ? FLUXPG_DATA_VOLUME : noted;
}

ProgramLog::ProgramLog(std::string program, const std::string& folder, std::string data_dir)
    : program_(std::move(program)),
      path_(folder + "/" + file_of_program(program_)),
      data_dir_(std::move(data_dir)) {}

std::vector<LogLine> ProgramLog::read(std::uintmax_t most) {
  std::vector<LogLine> lines;
  const auto take = [&](const std::string& text) {
    const auto time = time_of_log_line(text);
    last_ms_ = time.value_or(last_ms_);
    lines.push_back({program_, last_ms_, time.has_value(), text});
  };
  if (!has_begun_) {
    has_begun_ = true;
    const std::uintmax_t of_present = size_of_log(path_);
    const std::uintmax_t of_newer = of_present + size_of_log(path_ + ".1");
    if (most > of_newer)
      daemon::LogTail().follow(path_ + ".2", most - of_newer, take);
    if (most > of_present)
      daemon::LogTail().follow(path_ + ".1", most - of_present, take);
  }
  tail_.follow(path_, most, take);
  if (program_ == "postgres")
    collected_.follow(daemon::collected_log(data_dir_), most, take);
  return lines;
}

}  // namespace fluxpg::cli
