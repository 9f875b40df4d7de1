#include "supervisor/daemon/probes/disk/page_checker.hpp"

#include <algorithm>
#include <sstream>
#include <utility>

#include "supervisor/core/postgres/disk/room.hpp"
#include "supervisor/daemon/clients/relation_session.hpp"
#include "supervisor/daemon/os/cgroup.hpp"
#include "supervisor/daemon/os/plain_text.hpp"

namespace fluxpg::daemon {

using supervisor::health::kMb;

namespace {

constexpr std::uint64_t kSlowStep = kMb;
constexpr std::uint64_t kFastStep = 64 * kMb;
constexpr std::size_t kMostSuspects = 100;
constexpr Duration kSaveEvery = minutes(10);
constexpr Duration kSearchRests = seconds(10);

constexpr const char* kWrittenUpTo =
    "CHECKPOINT; SELECT redo_lsn - '0/0' FROM pg_control_checkpoint()";
// Long values lie in a table of their own.
constexpr const char* kTableName = R"(
SELECT format('%s of the database %I', coalesce((SELECT oid::regclass FROM pg_class WHERE reltoastrelid = found), found), current_database()),
  (SELECT relkind = 'i' FROM pg_class WHERE oid = found)
FROM pg_filenode_relation($1::oid, $2::oid) found WHERE found IS NOT NULL)";

std::string progress_file(const Settings& settings) {
  return settings.data_dir + "/checked-pages";
}

}  // namespace

void PageWalk::step(const std::string& data_dir, std::uint64_t bytes) {
  found.clear();
  if (!files) {
    auto listed = page_files(data_dir);
    if (!listed)
      return;
    for (const PageFile& file : *listed)
      total += file.bytes;
    files = std::make_shared<const std::vector<PageFile>>(std::move(*listed));
  }
  auto file = std::ranges::lower_bound(*files, place.path, {}, &PageFile::path);
  for (bytes = bytes / kPageSize * kPageSize; bytes > 0 && file != files->end();) {
    if (place.path != file->path)
      place = {file->path};
    const PagesRead read = read_pages(data_dir, place, bytes);
    if (read.failed)
      return;
    if (read.bad)
      found.push_back(*read.bad);
    place.offset += read.bytes;
    if ((read.bad || read.bytes < bytes) && ++file != files->end())
      place = {file->path};
    bytes -= read.bytes;
  }
  ended = file == files->end();
}

// The file has the last failure that was searched for, and the place of the slow walk. With known
// damage it has no failure, so that the next daemon searches again.
void PageChecker::load() {
  loaded_ = true;
  std::istringstream words(read_file(progress_file(context_.settings)).value_or("0"));
  words >> handled_failure_ >> slow_.place.offset >> slow_.place.path;
  slow_.place.offset -= slow_.place.offset % kPageSize;
  walked_at_ = now();
  save_at_ = now() + kSaveEvery;
}

void PageChecker::save() {
  const std::string text = (suspects_.empty() ? handled_failure_ : "damaged") + " " +
                           std::to_string(slow_.place.offset) + " " + slow_.place.path + "\n";
  const auto write = [file = progress_file(context_.settings), text] {
    return write_atomically(file, text, 0600).has_value();
  };
  if (saving_.run(write, [](bool) {}))
    save_at_ = now() + kSaveEvery;
}

void PageChecker::look() {
  read_on();
  tell_agent();
}

void PageChecker::read_on() {
  const bool readable =
      around_.server.answers() && !around_.server.sample().checksum_failed.empty();
  if (readable && !loaded_)
    load();
  if (!suspects_.empty())
    examine_suspects();
  if (!around_.server.answers() && around_.server.state() == ServerState::kUnknown)
    return;         // it is only slow
  if (!readable) {  // a rewind or a clone may replace the files
    search_.reset();
    // Without checksums there is nothing to read, and no repair may wait for that.
    searched_for_ =
        around_.server.answers() ? around_.view.damage_ids() : std::vector<std::uint64_t>{};
    return;
  }
  if (!search_)
    begin_search();
  if (search_) {
    search();
  } else {
    walk_slowly();
  }
  if (now() >= save_at_)
    save();
}

void PageChecker::begin_search() {
  std::vector<std::uint64_t> damage = around_.view.damage_ids();
  const std::string& failure = around_.server.sample().checksum_failed;
  const bool has_failed =
      failure != handled_failure_ && (failure != "0" || handled_failure_ == "damaged");
  const bool is_asked = !std::ranges::includes(searched_for_, damage);
  if (!is_asked && !(has_failed && now() >= search_again_at_))
    return;
  search_.emplace();
  searches_for_ = std::move(damage);
  search_began_ = now();
  failure_ = failure;
}

void PageChecker::search() {
  const auto step = [before = *search_, directory = context_.settings.postgres_data_dir] {
    yield_like_a_client();
    PageWalk walk = before;
    walk.step(directory, kFastStep);
    return walk;
  };
  reading_.run(step, [this, from = search_->place](const PageWalk& walk) {
    if (!search_ || search_->place != from)
      return;
    suspect(walk.found);
    search_ = walk;
    if (!walk.ended && walk.place != from)
      search();
    if (!walk.ended)
      return;
    search_.reset();
    searched_for_ = searches_for_;
    handled_failure_ = failure_;
    // A client may read that page again and again.
    search_again_at_ = now() + std::max(kSearchRests, 10 * (now() - search_began_));
    save_at_ = {};
  });
}

void PageChecker::walk_slowly() {
  const double share = to_seconds(now() - std::exchange(walked_at_, now())) /
                       to_seconds(context_.settings.check_pages_every);
  credit_ = std::min<double>(credit_ + share * static_cast<double>(slow_.total), 16 * kFastStep);
  if (slow_.files && credit_ < kSlowStep)
    return;
  const auto bytes = static_cast<std::uint64_t>(credit_);
  const auto step = [before = slow_, directory = context_.settings.postgres_data_dir, bytes] {
    PageWalk walk = before;
    walk.step(directory, bytes);
    return walk;
  };
  reading_.run(step, [this, bytes](const PageWalk& walk) {
    credit_ -= static_cast<double>(bytes);
    suspect(walk.found);
    slow_ = walk.ended ? PageWalk{} : walk;
  });
}

void PageChecker::suspect(const std::vector<BadPage>& pages) {
  for (const BadPage& page : pages) {
    // Those that no copy mends must not crowd out the others.
    if (suspects_.size() < (page.unlogged ? kMostSuspects / 2 : kMostSuspects))
      suspects_.try_emplace(page.place.path, Suspect{page});
  }
}

void PageChecker::examine_suspects() {
  if (examines_)
    return;
  examines_ = true;
  const bool waits = std::ranges::any_of(
      suspects_, [](const auto& each) { return !each.second.damaged && each.second.seen_at != 0; });
  if (!waits || !around_.server.answers())
    return read_again(0);
  session_.run({kWrittenUpTo, {}, minutes(10)}, [this](const SqlResult& rows) {
    read_again(rows ? number_from_decimal(rows->at(0).at(0)).value_or(0) : 0);
  });
}

// A search ends a file at its first bad page. So if that one has changed, the rest of the file is
// read.
void PageChecker::read_again(std::uint64_t written_up_to) {
  std::vector<Place> places;
  for (const auto& [path, each] : suspects_)
    places.push_back(each.page.place);
  const auto read = [places, directory = context_.settings.postgres_data_dir] {
    std::map<std::string, PagesRead> again;
    for (const Place& place : places) {
      PagesRead& result = again[place.path] = read_pages(directory, place, kPageSize);
      if (!result.bad)
        result = read_pages(directory, place, 1024 * kMb);
    }
    return again;
  };
  examines_ = rereading_.run(read, [this, written_up_to](const auto& result) {
    examines_ = false;
    for (const auto& [path, again] : result)
      take_again(path, again, written_up_to);
    if (suspects_.empty())
      save_at_ = {};
    const auto unnamed = std::ranges::find_if(suspects_, [](const auto& each) {
      return each.second.damaged && each.second.table.empty();
    });
    if (unnamed != suspects_.end() && !of_table_ && around_.server.answers())
      look_up_table(unnamed->first);
  });
}

void PageChecker::take_again(const std::string& path, const PagesRead& again,
                             std::uint64_t written_up_to) {
  Suspect& each = suspects_.at(path);
  if (again.failed)
    return;
  if (!again.bad) {
    suspects_.erase(path);
  } else if (*again.bad != each.page) {
    each = {*again.bad};
  } else if (each.seen_at == 0) {
    if (around_.server.answers())
      each.seen_at = around_.server.sample().replayed;
  } else if (written_up_to >= each.seen_at && !each.damaged) {
    each.damaged = true;
    context_.log.write(Level::kWarning, "The file " + path + " has a damaged page at byte " +
                                            std::to_string(each.page.place.offset) + ".");
    save_at_ = {};
  }
}

void PageChecker::look_up_table(const std::string& path) {
  ask_about_file(context_, of_table_, path, kTableName, [this, path](const SqlResult& rows) {
    const bool found = rows && !rows->empty();
    if (const auto each = suspects_.find(path); each != suspects_.end()) {
      each->second.table = found ? plain_text(rows->front().at(0), 200) : "the file " + path;
      each->second.is_index = found && rows->front().at(1) == "t";
    }
    of_table_.reset();
  });
}

void PageChecker::tell_agent() const {
  using DamageKind = supervisor::PagesSeen::Damage::Kind;
  supervisor::PagesSeen seen;
  for (const auto& [path, each] : suspects_) {
    const bool awaits_name = each.table.empty() && around_.server.answers();
    if (!each.damaged)
      seen.wants_checkpoint = std::max(seen.wants_checkpoint, each.seen_at);
    if (!each.damaged || awaits_name) {
      seen.has_suspects = true;
      continue;
    }
    const DamageKind of_relation = each.is_index ? DamageKind::kIndex : DamageKind::kTable;
    seen.damaged.push_back({is_map(path) ? DamageKind::kMap : of_relation, path,
                            each.table.empty() ? "the file " + path : each.table,
                            each.page.unlogged});
  }
  const std::string& failure = around_.server.sample().checksum_failed;
  seen.doubts = loaded_ && failure.size() > 1 &&
                (failure != handled_failure_ || (seen.has_suspects && failure == failure_));
  seen.searched_for = searched_for_;
  context_.feed(std::move(seen));
}

}  // namespace fluxpg::daemon
