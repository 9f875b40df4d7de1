#include "supervisor/daemon/health/pages/index_rebuilder.hpp"

#include "supervisor/core/postgres/health/room.hpp"
#include "supervisor/daemon/health/pages/relation_session.hpp"
#include "supervisor/daemon/status/event.hpp"

namespace fluxpg::daemon::health {

using supervisor::health::kMb;

namespace {

constexpr Duration kRebuildTakes = std::chrono::hours(6);
constexpr std::uint64_t kRoomPerIndexByte = 4;  // for the new index, its WAL and the sort

// The index's id, name and size, and whether it is a catalog's. Those cannot be rebuilt
// concurrently, but they are small.
constexpr const char* kIndexOfFile = R"(
SELECT oid, oid::regclass, pg_relation_size(oid), oid < 16384 FROM pg_class
WHERE oid = pg_filenode_relation($1::oid, $2::oid) AND relkind = 'i')";
// A concurrent rebuild that fails leaves an invalid index behind, which each write must still keep
// up: the new one, or later the old one.
constexpr const char* kLeftovers = R"(
SELECT left_over.oid::regclass FROM pg_index own JOIN pg_class named ON named.oid = own.indexrelid
  JOIN pg_index other ON other.indrelid = own.indrelid AND NOT other.indisvalid JOIN pg_class left_over ON left_over.oid = other.indexrelid
WHERE own.indexrelid = $1::oid AND starts_with(named.relname, substring(left_over.relname FROM '^(.*)_cc(?:new|old)\d*$')))";

}  // namespace

// A table with damaged pages gives no index, so such a primary leaves it to the repair.
void IndexRebuilder::look(const Report& own) {
  std::set<std::string> wanted;
  for (const auto& [node, report] : around_.vitals().reports())
    wanted.insert(report->damaged_indexes.begin(), report->damaged_indexes.end());
  std::erase_if(tried_, [&wanted](const std::string& path) { return !wanted.contains(path); });
  if (session_ || !own.commits() || own.damage_id != 0)
    return;
  for (const std::string& path : wanted) {
    if (!is_page_file(path) || !tried_.insert(path).second)
      continue;
    return ask_about_file(
        around_.context, session_, path, kIndexOfFile,
        [this, free = own.free_mb * kMb](const SqlResult& rows) {
          const bool fits =
              rows && !rows->empty() &&
              number_from_decimal(rows->front().at(2)).value_or(0) * kRoomPerIndexByte < free;
          fits ? drop_leftovers(rows->front().at(0),
                                [this, index = rows->front()] { rebuild(index); })
               : session_.reset();
        });
  }
}

// Writes go on meanwhile. The limit ends the wait for a long transaction.
void IndexRebuilder::rebuild(const std::vector<std::string>& index) {
  const bool of_catalog = index.at(3) == "t";
  const std::string name = timeline::plain(index.at(1), 200);
  around_.context.log.write(
      Level::kWarning,
      "The index " + name + " is rebuilt, because a node has found a damaged page in it.");
  session_->run({of_catalog ? "SET lock_timeout = '3s'" : "SET lock_timeout = '5min'"},
                [](const SqlResult&) {});
  session_->run({"SET transaction_timeout = 0"}, [](const SqlResult&) {});
  const std::string statement =
      (of_catalog ? "REINDEX INDEX " : "REINDEX INDEX CONCURRENTLY ") + index.at(1);
  session_->run(
      {statement, {}, kRebuildTakes}, [this, name, id = index.at(0)](const SqlResult& done) {
        if (done)
          return session_.reset();
        around_.context.log.write(Level::kWarning, "The index " + name + " could not be rebuilt: " +
                                                       timeline::plain(done.error().text, 300));
        drop_leftovers(id, [this] { session_.reset(); });
      });
}

void IndexRebuilder::drop_leftovers(const std::string& index, const std::function<void()>& done) {
  session_->run({kLeftovers, {index}}, [this, done](const SqlResult& leftovers) {
    // This wait holds up no write.
    session_->run({"SET lock_timeout = 0"}, [](const SqlResult&) {});
    for (const auto& row : leftovers.value_or(SqlRows{}))
      session_->run({"DROP INDEX CONCURRENTLY IF EXISTS " + row.at(0), {}, kRebuildTakes},
                    [](const SqlResult&) {});
    session_->run({""}, [done](const SqlResult&) { done(); });
  });
}

}  // namespace fluxpg::daemon::health
