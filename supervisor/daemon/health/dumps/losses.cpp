#include "supervisor/daemon/health/dumps/losses.hpp"

#include <fluxpg/contract.h>

#include <filesystem>

#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon::health {

namespace {

using supervisor::WayBack;

constexpr std::chrono::hours kLossIsShownFor{24};

std::string mark_of_loss(const std::string& data_dir, WayBack way) {
  return data_dir +
         (way == WayBack::kDump ? "/" FLUXPG_DUMPS "/given-up" : "/" FLUXPG_UPGRADE "/given-up");
}

bool was_lost_lately(const std::string& data_dir, WayBack way) {
  std::error_code error;
  const auto at = std::filesystem::last_write_time(mark_of_loss(data_dir, way), error);
  return !error &&
         std::chrono::abs(std::filesystem::file_time_type::clock::now() - at) < kLossIsShownFor;
}

}  // namespace

std::string sentence_of_loss(WayBack way) {
  const std::string what =
      way == WayBack::kDump ? "its last dump" : "its data from before the upgrade";
  return "has deleted " + what + ", because the database needed the space";
}

void note_loss(const std::string& data_dir, WayBack way) {
  (void)write_atomically(mark_of_loss(data_dir, way), "", 0644);
}

std::string recent_loss(const std::string& data_dir, bool has_dump) {
  if (!has_dump && was_lost_lately(data_dir, WayBack::kDump))
    return sentence_of_loss(WayBack::kDump);
  return was_lost_lately(data_dir, WayBack::kOldVersion) ? sentence_of_loss(WayBack::kOldVersion)
                                                         : "";
}

}  // namespace fluxpg::daemon::health
