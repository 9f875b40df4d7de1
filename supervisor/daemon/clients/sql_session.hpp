// Runs SQL on a server of this node without blocking the daemon.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

struct SqlError {
  enum class Kind : std::uint8_t {
    kNoConnection,
    kTimeout,
    kFailed
  } kind = Kind::kFailed;
  std::string state;  // SQLSTATE, also of a refused login; empty: the server sent none
  std::string text;   // one line
};
// Of the last statement that returns rows; NULL is empty.
using SqlRows = std::vector<std::vector<std::string>>;
using SqlResult = Expected<SqlRows, SqlError>;

struct Sql {
  std::string text;                      // several statements only if there are no values
  std::vector<std::string> values = {};  // for $1, $2, ...
  Duration deadline = seconds(5);        // from its turn, with the time to connect
};

// libpq's keywords. `host` is a directory or an address, because the lookup of a name would block.
using SqlLogin = std::map<std::string, std::string>;
// The superuser over the socket, shielded from defaults such as a statement_timeout or read-only
// transactions.
SqlLogin own_postgres(const Settings& settings);
// As an application logs in at a port of this node. The role of pg_rewind serves when ALTER ROLE
// has changed the superuser's password.
SqlLogin through_port(const Settings& settings, std::uint16_t port, bool as_superuser);
SqlLogin pool_console(const Settings& settings);  // PgBouncer's
// Of its SHOW SESSIONS.
enum SessionColumn : std::uint8_t {
  kKept,
  kPinned,
  kMostPinned,
  kBetweenTransactions
};

// Connects when there is work. Statements run in order. Callbacks run later, never inside a call,
// and never after the destructor. A callback may destroy the session.
class SqlSession {
 public:
  // Borrows a spare connection to own_postgres() while it has work, or opens another for that time.
  // It must leave no state there.
  explicit SqlSession(const Context& context);
  // Has a connection of its own, until a timeout.
  SqlSession(const Context& context, SqlLogin login);
  ~SqlSession();
  SqlSession(const SqlSession&) = delete;
  SqlSession& operator=(const SqlSession&) = delete;

  void run(Sql sql, std::function<void(const SqlResult&)> done);
  bool busy() const;
  // Calls `lost` as soon as the server ends the session between two statements.
  void when_lost(std::function<void()> lost);
  // Forgets all statements without calling back. The next one connects again.
  void close();

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

// The beginning of a statement about the replication slots. `held` is the WAL that a slot keeps, in
// bytes.
constexpr const char* kWithSlots = R"(
WITH here AS (SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END AS lsn),
slots AS (SELECT slot_name, slot_type, active_pid, lsn, greatest(lsn - restart_lsn, 0) AS held
          FROM pg_get_replication_slots(), here WHERE restart_lsn IS NOT NULL AND wal_status <> 'lost') )";

}  // namespace fluxpg::daemon
