#include "supervisor/daemon/health/disk_keeper.hpp"

#include <signal.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <utility>

#include "base/check.hpp"
#include "supervisor/daemon/config/render/postgresql.hpp"
#include "supervisor/daemon/health/disk_usage.hpp"
#include "supervisor/daemon/health/dumps/dump_files.hpp"
#include "supervisor/daemon/health/dumps/losses.hpp"
#include "supervisor/daemon/health/reserve.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/postgres/own_server.hpp"

namespace fluxpg::daemon::health {

using supervisor::health::budget_of;
using supervisor::health::dump_time;
using supervisor::health::dumps_in_the_way;
using supervisor::health::DumpShelf;
using supervisor::health::full_mark;
using supervisor::health::has_margin;
using supervisor::health::Holdings;
using supervisor::health::is_low;
using supervisor::health::is_roomy;
using supervisor::health::kMb;
using supervisor::health::kVacuumCostLimit;
using supervisor::health::kVacuumCostOfChangedPage;
using supervisor::health::lacking;
using supervisor::health::last_dumps;
using supervisor::health::look_again_after;
using supervisor::health::oldest_first;
using supervisor::health::vacuum_pauses;
using supervisor::health::VacuumPauses;
using supervisor::health::wanted_etcd_reserve;
using supervisor::health::wanted_reserve;

namespace {

// A session that waits for the standbys writes nothing more. DROP and TRUNCATE make room. So does a
// plain VACUUM, which takes a transaction id just when it is about to shorten its table.
constexpr const char* kEndWriters = R"(
SELECT pg_terminate_backend(pid), format('the session %s of the role %s', pid, usesysid::regrole) FROM pg_stat_get_activity(NULL)
WHERE backend_type = 'client backend' AND wait_event IS DISTINCT FROM 'SyncRep' AND pid <> pg_backend_pid()
  AND query !~* '^\s*((begin|start|set)\M[^;]*;\s*)*((drop|truncate|commit)\M[^;]*(;\s*|$))+$'
  AND (query !~* '^\s*vacuum\M[^;]*;?\s*$' OR query ~* '\mfull\M')
  AND (backend_xid IS NOT NULL OR pid::text IN (SELECT substring(name FROM '\d+') FROM pg_ls_tmpdir())))";

std::string settings_of(const VacuumPauses& pauses) {
  const std::string limit = std::to_string(kVacuumCostLimit);
  std::string out = "vacuum_cost_page_dirty = " + std::to_string(kVacuumCostOfChangedPage) + "\n";
  out += "vacuum_cost_limit = " + limit + "\n";
  out += "vacuum_cost_delay = " + std::to_string(pauses.manual.count()) + "us\n";
  out += "autovacuum_vacuum_cost_limit = " + limit + "\n";
  out += "autovacuum_vacuum_cost_delay = " + std::to_string(pauses.automatic.count()) + "us\n";
  return out;
}

// Not ALTER SYSTEM, which needs room and a session, and which clones and backups would inherit. A
// reload reaches open sessions, too.
// All contents have one length, so that a change needs no new block.
Done switch_writes(const std::string& file, const std::string& data_dir, bool refuse,
                   const std::optional<VacuumPauses>& pauses, std::uint64_t wal_limit) {
  std::string wanted = refuse ? "default_transaction_read_only = on\n" : "";
  if (pauses)
    wanted += settings_of(*pauses);
  if (wal_limit != 0)
    wanted += "min_wal_size = 32MB\nwal_keep_size = 16MB\nmax_wal_size = " +
              std::to_string(std::min<std::uint64_t>(wal_limit / 2 / kMb, 1024)) + "MB\n";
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

void give_up(const std::string& data_dir, supervisor::WayBack way) {
  if (way == supervisor::WayBack::kDump)
    delete_dumps(data_dir, oldest_first(read_dump_shelf(data_dir).whole, 0));
  note_loss(data_dir, way);
}

}  // namespace

DiskKeeper::DiskKeeper(const Surroundings& around, std::function<void()> changed)
    : around_(around),
      changed_(std::move(changed)),
      task_(around.context.timers),
      survey_(around.context.timers),
      freeing_space_(around),
      session_(around.context),
      refusal_(around.context.log, "There is space on the disks again, so writes are allowed.") {
  around.context.later({}, [this] { look(); });
}

void DiskKeeper::take(bool postgres_is_up, bool others_are_full) {
  situation_.postgres_is_up = postgres_is_up;
  situation_.others_are_full = others_are_full;
  if (situation_.etcd_runs && last_.etcd.free >= full_mark(last_.etcd.size))
    return;
  around_.control.programs([this](const Expected<Programs, RpcError>& programs) {
    if (programs && programs->contains(kEtcdProgram))
      situation_.etcd_runs =
          programs->at(kEtcdProgram).state == supervisor::Process::State::kRunning;
  });
}

void DiskKeeper::fill(Report& report) const {
  report.free_mb = last_.postgres.free / kMb;
  report.lacks_mb = (last_.budget.lacks + kMb - 1) / kMb;
  report.has_margin = report.lacks_mb != 0 && has_margin(last_.postgres);
  report.fills = fills_;
  if (!fills_.empty() && freeing_space_.users_wal() > last_.wal / 2)
    report.fills += ". The slot " + freeing_space_.users_slot() +
                    " holds that WAL: let its consumer catch up, or drop it";
  constexpr std::uint64_t kCheckpointEvery = 32 * kMb;
  if (last_.budget.wal_is_over_budget && !report.primary)
    report.wants_checkpoint = report.received / kCheckpointEvery * kCheckpointEvery;
  report.roomy = is_roomy(last_.postgres);
  report.refuses = last_.refuses;
}

void DiskKeeper::perform(const supervisor::GiveUpWayBack& order) {
  if (!last_.kept.ways.contains(order.way) || !going_.insert(order.way).second)
    return;
  around_.context.log.write(Level::kWarning, "This node " + sentence_of_loss(order.way) + ".");
  around_.losses->push_back(sentence_of_loss(order.way));
}

void DiskKeeper::look() {
  const Settings& settings = around_.context.settings;
  const std::string file =
      std::filesystem::path(settings.patroni_config_file).replace_filename(render::kFullDiskFile);
  const auto work = [file, postgres = postgres_reserve(settings), etcd = etcd_reserve(settings),
                     now = situation_, before = last_.budget,
                     users_wal = freeing_space_.users_wal(), going = std::exchange(going_, {}),
                     old_version = last_.old_version, was_slowed = last_.slows_vacuum,
                     time = dump_time(around_.context.now().wall)] {
    for (const supervisor::WayBack way : going)
      give_up(postgres.volume, way);
    Outcome out;
    out.postgres = postgres.measure();
    const DumpShelf dumps = read_dump_shelf(postgres.volume);
    out.deleted_dumps = delete_dumps(postgres.volume, dumps_in_the_way(dumps, out.postgres, time));
    out.postgres.free += out.deleted_dumps;
    out.wal = wal_bytes(postgres.volume);
    out.temporary = temporary_bytes(postgres.volume);
    const std::uint64_t last_dump = DumpShelf{last_dumps(dumps, time)}.bytes();
    Holdings held{out.wal, users_wal, 0,
                  dumps.bytes() - std::min(dumps.bytes(), out.deleted_dumps + last_dump)};
    for (const auto& [pid, bytes] : out.temporary)
      held.temporary += bytes;
    out.old_version = old_version_bytes(postgres.volume, old_version);
    out.kept = {{}, out.postgres.size, out.postgres.free + out.postgres.reserve, held.yields()};
    if (last_dump != 0)
      out.kept.ways[supervisor::WayBack::kDump] = last_dump;
    if (out.old_version != 0)
      out.kept.ways[supervisor::WayBack::kOldVersion] = out.old_version;
    out.lacks_beside_wal = lacking(
        {out.kept.size, out.kept.unused + held.temporary + last_dump + out.old_version}, false);
    out.budget = budget_of(out.postgres, held, before);
    const bool refuse = out.budget.lacks != 0 || now.others_are_full;
    const std::optional<VacuumPauses> pauses = vacuum_pauses(out.postgres, refuse, was_slowed);
    out.slows_vacuum = pauses.has_value();
    const Done switched =
        switch_writes(file, postgres.volume, refuse, pauses, out.budget.wal_limit);
    out.refuses = refuse && switched;
    if (refuse && !switched)
      out.error = "A disk is full, but writes cannot be refused: " + switched.error();
    out.postgres = postgres.resize(out.postgres, wanted_reserve(out.postgres, now.postgres_is_up));
    out.etcd = etcd.measure();
    out.etcd = etcd.resize(out.etcd, wanted_etcd_reserve(out.etcd, now.etcd_runs));
    return out;
  };
  const auto done = [this, began = around_.context.now().boot](const Outcome& outcome) {
    looked(began, outcome);
  };
  if (!task_.run(work, done))
    around_.context.later(seconds(1), [this] { look(); });
}

void DiskKeeper::looked(TimePoint began, const Outcome& outcome) {
  const Outcome before = std::exchange(last_, outcome);
  refusal_.set(outcome.refuses ? "A disk is full, so PostgreSQL refuses writes. `fluxpgctl status` "
                                 "says how to free space."
                               : outcome.error);
  if (outcome.deleted_dumps != 0)
    around_.context.log.write(Level::kWarning,
                              "Dumps were deleted to free space. The last good one stays.");
  const bool is_full = outcome.budget.lacks != 0;
  if (situation_.postgres_is_up)
    freeing_space_.complete({began,
                             outcome.wal,
                             outcome.budget.wal,
                             outcome.budget.shortfall,
                             outcome.temporary,
                             {},
                             around_.server.sample().needed,
                             outcome.lacks_beside_wal});
  around_.context.feed(outcome.kept);
  // The user's settings come back, until WAL is over its budget again.
  if (within_budget_.holds_for(!outcome.budget.wal_is_over_budget, around_.context.now().boot,
                               minutes(10)))
    last_.budget.wal_limit = 0;
  survey();
  if (is_full && outcome.postgres.reserve + outcome.etcd.reserve <
                     before.postgres.reserve + before.etcd.reserve)
    around_.context.log.write(Level::kWarning,
                              "The disk has run out, so a part of its reserve is released.");
  if (overdraft_.take(outcome.postgres, outcome.refuses))
    end_writers();
  const bool margin_ends = is_full && has_margin(before.postgres) != has_margin(outcome.postgres);
  if ((before.budget.lacks != 0) != is_full || before.refuses != outcome.refuses || margin_ends)
    changed_();
  around_.context.later(outcome.refuses ? milliseconds(100) : look_again_after(outcome.postgres),
                        [this] { look(); });
}

void DiskKeeper::survey() {
  const Space space = last_.postgres;
  const TimePoint now = around_.context.now().boot;
  if (last_.budget.lacks == 0 && !is_low(space))
    return fills_.clear(), void(survey_at_ = {});
  if (now < survey_at_)
    return;
  survey_.run([directory = around_.context.settings.postgres_data_dir,
               space] { return what_fills(directory, space); },
              [this, now](const std::string& fills) {
                fills_ = fills;
                survey_at_ =
                    now + std::max<Duration>(seconds(5), 100 * (around_.context.now().boot - now));
              });
}

void DiskKeeper::end_writers() {
  if (session_.busy())
    return;
  session_.run({kEndWriters}, [this](const SqlResult& ended) {
    if (!ended || ended->empty())
      return;
    for (const auto& row : *ended)
      around_.cancels->push_back("ends " + row.at(1) + ", which went on filling the disk");
    around_.context.log.write(Level::kWarning,
                              "Sessions that went on filling the disk were ended: " +
                                  std::to_string(ended->size()) + ".");
  });
}

}  // namespace fluxpg::daemon::health
