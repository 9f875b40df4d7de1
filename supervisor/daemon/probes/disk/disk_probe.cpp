#include "supervisor/daemon/probes/disk/disk_probe.hpp"

#include "supervisor/core/postgres/disk/room.hpp"
#include "supervisor/daemon/os/volume/dump_files.hpp"
#include "supervisor/daemon/os/volume/losses.hpp"
#include "supervisor/daemon/os/volume/reserve.hpp"
#include "supervisor/daemon/probes/disk/disk_usage.hpp"

namespace fluxpg::daemon {

namespace {

using Holder = supervisor::WalHolder;

constexpr Duration kFullDiskIsMeasuredEvery = milliseconds(100);
// The search for what fills a disk reads all directories, so its rest grows with its length.
constexpr Duration kSearchRestsAtLeast = seconds(5);
constexpr int kSearchRestFactor = 100;

// The fields of WalHolder. An archive that the user has set up counts as the application's.
constexpr const char* kHolders = R"(
SELECT CASE WHEN slot_type <> 'physical' THEN 'application' WHEN active_pid IS NULL THEN 'absent' ELSE 'standby' END,
  slot_name, held, EXISTS (SELECT FROM pg_stat_get_wal_senders() WHERE pid = active_pid AND sync_priority > 0), false, 0
FROM slots
UNION ALL
SELECT CASE WHEN current_setting('archive_command') ~ 'pgbackrest-push' THEN 'archive' ELSE 'application' END,
  '', count(*) * pg_size_bytes(current_setting('wal_segment_size')), false, last_failed_time > coalesce(last_archived_time, '-infinity'),
  extract(epoch FROM now() - greatest(min(modification), last_archived_time))::bigint
FROM pg_ls_archive_statusdir(), pg_stat_get_archiver()
WHERE name ~ '^[0-9A-F]{24}(\.partial)?\.ready$' AND NOT pg_is_in_recovery() AND current_setting('archive_mode') <> 'off'
GROUP BY last_failed_time, last_archived_time)";

Holder holder_from(const std::vector<std::string>& row) {
  const std::string& kind = row.at(0);
  return {kind == "absent"    ? Holder::Kind::kAbsentStandby
          : kind == "standby" ? Holder::Kind::kStandby
          : kind == "archive" ? Holder::Kind::kArchive
                              : Holder::Kind::kApplication,
          row.at(1),
          number_from_decimal(row.at(2)).value_or(0),
          row.at(3) == "t",
          row.at(4) == "t",
          seconds(number_from_decimal(row.at(5)).value_or(0))};
}

}  // namespace

DiskProbe::DiskProbe(const ProbeContext& around, BackgroundQueue& queue)
    : around_(around), queue_(queue) {
  around.context.later({}, [this] { measure(); });
}

void DiskProbe::measure() {
  const Settings& settings = around_.context.settings;
  const auto work = [began = now(), postgres = postgres_reserve(settings),
                     etcd = etcd_reserve(settings), old_version = old_version_] {
    supervisor::DiskSeen seen{began, postgres.measure(), etcd.measure()};
    seen.wal = wal_bytes(postgres.volume);
    seen.temporary = temporary_bytes(postgres.volume);
    seen.dumps = read_dump_files(postgres.volume);
    seen.old_version = old_version_bytes(postgres.volume, old_version);
    seen.lost = recent_loss(postgres.volume, !seen.dumps.whole.empty());
    return seen;
  };
  queue_.run(work, [this](const supervisor::DiskSeen& seen) { take(seen); });
}

void DiskProbe::take(supervisor::DiskSeen seen) {
  const supervisor::health::Report* own = around_.own_report();
  old_version_ = seen.old_version;
  if (is_low(seen.postgres) || (own != nullptr && own->lacks_mb != 0)) {
    find_what_fills(seen.postgres);
  } else {
    fills_.clear();
    searches_at_ = {};
  }
  seen.fills = fills_;
  const bool refuses = own != nullptr && own->refuses;
  around_.context.later(refuses ? kFullDiskIsMeasuredEvery : look_again_after(seen.postgres),
                        [this] { measure(); });
  around_.context.feed(std::move(seen));
}

void DiskProbe::find_what_fills(const Space& space) {
  if (now() < searches_at_)
    return;
  const auto search = [directory = around_.context.settings.postgres_data_dir, space] {
    return what_fills(directory, space);
  };
  search_.run(search, [this, began = now()](const std::string& fills) {
    fills_ = fills;
    searches_at_ = began + std::max(kSearchRestsAtLeast, kSearchRestFactor * (now() - began));
  });
}

void DiskProbe::measure_wal_holders() {
  session_.run({std::string(kWithSlots) + kHolders}, [this](const SqlResult& rows) {
    supervisor::WalHoldersSeen seen;
    if (rows)
      seen.holders = *rows | std::views::transform(holder_from) | std::ranges::to<std::vector>();
    around_.context.feed(std::move(seen));
  });
}

}  // namespace fluxpg::daemon
