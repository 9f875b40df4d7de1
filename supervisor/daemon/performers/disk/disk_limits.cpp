#include "supervisor/daemon/performers/disk/disk_limits.hpp"

#include <signal.h>

#include <algorithm>
#include <filesystem>
#include <format>

#include "base/check.hpp"
#include "supervisor/daemon/config/render/postgresql.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/volume/losses.hpp"
#include "supervisor/daemon/os/volume/reserve.hpp"

namespace fluxpg::daemon {

using supervisor::health::kMb;
using supervisor::health::kVacuumCostLimit;
using supervisor::health::kVacuumCostOfChangedPage;
using supervisor::health::VacuumPauses;

namespace {

std::string settings_of(const VacuumPauses& pauses) {
  return std::format(
      "vacuum_cost_page_dirty = {0}\nvacuum_cost_limit = {1}\nvacuum_cost_delay = {2}us\n"
      "autovacuum_vacuum_cost_limit = {1}\nautovacuum_vacuum_cost_delay = {3}us\n",
      kVacuumCostOfChangedPage, kVacuumCostLimit, pauses.manual.count(), pauses.automatic.count());
}

// Not ALTER SYSTEM, which needs room and a session, and which clones and backups would inherit. A
// reload reaches open sessions, too.
// All contents have one length, so that a change needs no new block.
Done switch_writes(const std::string& file, const std::string& data_dir,
                   const supervisor::LimitWrites& limits) {
  std::string wanted = limits.refuses ? "default_transaction_read_only = on\n" : "";
  if (limits.vacuum)
    wanted += settings_of(*limits.vacuum);
  if (limits.wal != 0)
    wanted += "min_wal_size = 32MB\nwal_keep_size = 16MB\nmax_wal_size = " +
              std::to_string(std::min<std::uint64_t>(limits.wal / 2 / kMb, 1024)) + "MB\n";
  constexpr std::size_t kLength = 512;
  CHECK(wanted.size() <= kLength);
  wanted.resize(kLength, '\n');
  if (read_file(file) == wanted)
    return {};
  if (auto written = write_in_place(file, wanted); !written)
    return written;
  if (const auto postmaster = postmaster_of(data_dir))
    ::kill(*postmaster, SIGHUP);
  return {};
}

}  // namespace

void DiskLimits::handle(const supervisor::LimitWrites& limits) {
  const Settings& s = context_.settings;
  const std::string file =
      std::filesystem::path(s.patroni_config_file).replace_filename(render::kFullDiskFile);
  queue_.run(
      [file, data = s.postgres_data_dir, limits] { return switch_writes(file, data, limits); },
      [this, refuses = limits.refuses](const Done& switched) {
        trouble_.set(switched || !refuses
                         ? ""
                         : "A disk is full, but writes cannot be refused: " + switched.error());
      });
}

void DiskLimits::handle(const supervisor::ResizeReserves& sizes) {
  const auto resize = [postgres = postgres_reserve(context_.settings),
                       etcd = etcd_reserve(context_.settings), sizes] {
    postgres.resize(sizes.postgres);
    etcd.resize(sizes.etcd);
  };
  queue_.run(resize);
}

void DiskLimits::note_loss_of(supervisor::WayBack way) {
  context_.log.write(Level::kWarning, "This node " + sentence_of_loss(way) + ".");
  done_.losses.push_back(sentence_of_loss(way));
  queue_.run([data = context_.settings.postgres_data_dir, way] { note_loss(data, way); });
}

}  // namespace fluxpg::daemon
