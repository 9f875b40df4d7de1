#include "supervisor/daemon/health/replica_check.hpp"

#include <filesystem>
#include <nlohmann/json.hpp>

#include "supervisor/daemon/health/probes.hpp"
#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/postgres/patroni_answer.hpp"

namespace fluxpg::runtime {

namespace {
// Time between two checks. A replica with the same position in both has made no progress.
constexpr Duration kReplicaEvery = seconds(30);
constexpr Duration kReplicaDeadline = seconds(10);
}  // namespace

ReplicaState replica_state(const std::string& body) {
  const auto answer = nlohmann::json::parse(body, nullptr, false);
  if (!answer.is_object()) return {};
  const auto place = place_from_patroni(body);
  if (!place || place->role != supervisor::PostgresRole::kReplica) return {};
  return {true, text_at(answer, "replication_state") == "streaming", place->lsn};
}

void ReplicaCheck::again() {
  context_.later(kReplicaEvery, [this] {
    context_.http.start(ask_own_patroni(context_.settings, "/patroni", kReplicaDeadline), [this](const http::Result& own) { look(own); });
  });
}

void ReplicaCheck::look(const http::Result& own) {
  const ReplicaState state = own ? replica_state(own->body) : ReplicaState{};
  const bool stands_still = state.replica && !state.streaming && state.lsn != 0 && state.lsn == lsn_;
  lsn_ = state.streaming ? 0 : state.lsn;
  if (state.streaming || (own && postgres_from_patroni(own->body).role == supervisor::PostgresRole::kPrimary))
    context_.feed(supervisor::ReplicaSeen{false});
  stands_still ? ask_primary(/*as_superuser=*/true) : again();
}

// Asks the primary whether this node can ever follow it again. That is impossible in two cases:
// - The primary has deleted the next WAL file.
// - This node is ahead of the primary, because it was a primary at the same time. An example is
//   the lost half of a recovered cluster.
void ReplicaCheck::ask_primary(bool as_superuser) {
  const Settings& s = context_.settings;
  const std::string query =
      "WITH mine AS (SELECT '0/0'::pg_lsn + " + std::to_string(lsn_) +
      " AS lsn) SELECT 'lost' FROM mine WHERE pg_current_wal_flush_lsn() < lsn OR NOT EXISTS (SELECT FROM "
      "pg_ls_dir('pg_wal', false, false) name WHERE name ~ '^[0-9A-F]{24}$' AND substr(name, 9) <= substr(pg_walfile_name(lsn + 1), 9))";
  const std::string output = s.data_dir + "/replica-check.log";
  std::error_code ignored;
  std::filesystem::remove(output, ignored);
  Child psql{{"psql", "-XAtqc", query}, output, kReplicaDeadline, {}};
  // HAProxy leads to the primary. The role of pg_rewind may ask, too, in case ALTER ROLE has changed the superuser's password.
  psql.environment = {"PGHOST=127.0.0.1",
                      "PGPORT=" + std::to_string(s.primary_port),
                      as_superuser ? "PGUSER=postgres" : "PGUSER=rewind",
                      "PGPASSWORD=" + (as_superuser ? s.superuser_password : s.replication_password),
                      "PGDATABASE=postgres",
                      "PGCONNECT_TIMEOUT=5"};
  run_child(context_, psql, [this, output, as_superuser](const Done& done) {
    if (!done && as_superuser) return ask_primary(/*as_superuser=*/false);
    if (done && read_file(output).value_or("") == "lost\n") context_.feed(supervisor::ReplicaSeen{true});
    again();
  });
}

void ReplicaCheck::clone() {
  context_.http.start(tell_own_patroni(context_.settings, "/reinitialize", "{}", kReplicaDeadline), [this](const http::Result& answered) {
    if (!answered || answered->status != 200) return;
    context_.feed(supervisor::CloneStarted{});
    context_.log.write(Level::kWarning, "PostgreSQL on this node is cloned again, because it cannot follow the primary any more.");
  });
}

}  // namespace fluxpg::runtime
