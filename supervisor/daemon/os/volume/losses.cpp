#include "supervisor/daemon/os/volume/losses.hpp"

#include <fluxpg/contract.h>

#include <filesystem>

#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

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

void note_loss(const std::string& data_dir, WayBack way) {
  (void)write_atomically(mark_of_loss(data_dir, way), "", 0644);
}

std::optional<WayBack> recent_loss(const std::string& data_dir, bool has_dump) {
  if (!has_dump && was_lost_lately(data_dir, WayBack::kDump))
    return WayBack::kDump;
  if (was_lost_lately(data_dir, WayBack::kOldVersion))
    return WayBack::kOldVersion;
  return std::nullopt;
}

}  // namespace fluxpg::daemon
