#include "supervisor/daemon/performers/postgres/page_mender.hpp"

#include "supervisor/daemon/clients/relation_session.hpp"
#include "supervisor/daemon/os/plain_text.hpp"

namespace fluxpg::daemon {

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

void PageMender::handle(const supervisor::ClearMap& order) {
  context_.log.write(Level::kWarning, "The damaged pages of " + order.path +
                                          " are cleared, because PostgreSQL fills this map again.");
  maps_.run(
      [data = context_.settings.postgres_data_dir, order] { clear_bad_pages(data, order.path); });
}

void PageMender::handle(const supervisor::RebuildIndex& order) {
  if (!is_page_file(order.path))
    return end_rebuild();
  ask_about_file(
      context_, session_, order.path, kIndexOfFile, [this, order](const SqlResult& rows) {
        if (!rows || rows->empty())
          return end_rebuild();
        const std::vector<std::string>& index = rows->front();
        if (number_from_decimal(index.at(2)).value_or(0) * kRoomPerIndexByte >= order.free_bytes)
          return end_rebuild();
        drop_leftovers(index.at(0), [this, index] { rebuild(index); });
      });
}

void PageMender::end_rebuild() {
  context_.feed(supervisor::IndexRebuildEnded{});
  session_.reset();
}

// Writes go on meanwhile. The limit ends the wait for a long transaction.
void PageMender::rebuild(const std::vector<std::string>& index) {
  const bool of_catalog = index.at(3) == "t";
  const std::string name = plain_text(index.at(1), 200);
  context_.log.write(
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
          return end_rebuild();
        context_.log.write(Level::kWarning, "The index " + name + " could not be rebuilt: " +
                                                plain_text(done.error().text, 300));
        drop_leftovers(id, [this] { end_rebuild(); });
      });
}

void PageMender::drop_leftovers(const std::string& index, const std::function<void()>& done) {
  session_->run({kLeftovers, {index}}, [this, done](const SqlResult& leftovers) {
    // This wait holds up no write.
    session_->run({"SET lock_timeout = 0"}, [](const SqlResult&) {});
    for (const auto& row : leftovers.value_or(SqlRows{}))
      session_->run({"DROP INDEX CONCURRENTLY IF EXISTS " + row.at(0), {}, kRebuildTakes},
                    [](const SqlResult&) {});
    session_->run({""}, [done](const SqlResult&) { done(); });
  });
}

}  // namespace fluxpg::daemon
