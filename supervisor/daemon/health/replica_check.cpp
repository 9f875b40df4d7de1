// Tells the agent if this node's running PostgreSQL can never follow the primary again. It asks the primary, so no log is needed.
#include <utility>

#include "base/search.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/sql_session.hpp"

namespace fluxpg::runtime {

namespace {

constexpr Duration kReplicaEvery = seconds(30);  // a replica with the same position after this time has made no progress
constexpr Duration kReplicaDeadline = seconds(10);
// This node is ahead if it was a primary at the same time. Or the primary has deleted the next WAL file.
constexpr const char* kFitsPrimary = R"(
SELECT pg_current_wal_flush_lsn() < lsn,
  NOT EXISTS (SELECT FROM pg_ls_dir('pg_wal', false, false) name
              WHERE name ~ '^[0-9A-F]{24}$' AND substr(name, 9) <= substr(pg_walfile_name(lsn + 1), 9))
FROM (SELECT '0/0'::pg_lsn + $1::numeric AS lsn) mine)";

class ReplicaCheck final : public Service {
 public:
  explicit ReplicaCheck(const Context& context) : context_(context) {}

  void look(const supervisor::NodeStatus& status) override {
    if (context_.now().boot < next_) return;
    next_ = context_.now().boot + kReplicaEvery;
    const auto* own = find_where(status.members, [&status](const auto& row) { return row.node == status.self; });
    const bool waits = own != nullptr && own->postgres == supervisor::PostgresRole::kReplica && own->vitals && !own->vitals->streams;
    const std::uint64_t lsn = waits ? own->vitals->received_lsn : 0;
    if (std::exchange(lsn_, lsn) == lsn && lsn != 0) ask_primary(/*as_superuser=*/true);
  }

 private:
  // HAProxy leads to the primary. The role of pg_rewind may ask, too, in case ALTER ROLE has changed the superuser's password.
  void ask_primary(bool as_superuser) {
    const Settings& s = context_.settings;
    session_.emplace(context_, SqlLogin{{"host", "127.0.0.1"},
                                        {"port", std::to_string(s.primary_port)},
                                        {"user", as_superuser ? "postgres" : "rewind"},
                                        {"password", as_superuser ? s.superuser_password : s.replication_password},
                                        {"dbname", "postgres"}});
    session_->run({kFitsPrimary, {std::to_string(lsn_)}, kReplicaDeadline}, [this, as_superuser](const SqlResult& rows) {
      if (!rows && as_superuser) return ask_primary(/*as_superuser=*/false);
      const bool ahead = rows && rows->at(0).at(0) == "t";
      if (ahead || (rows && rows->at(0).at(1) == "t")) context_.feed(supervisor::ReplicaSeen{true, ahead});
      session_.reset();
    });
  }

  const Context& context_;
  std::optional<SqlSession> session_;
  TimePoint next_{};
  std::uint64_t lsn_ = 0;  // at the last check without streaming
};

}  // namespace

std::unique_ptr<Service> make_replica_check(const Surroundings& around) { return std::make_unique<ReplicaCheck>(around.context); }

}  // namespace fluxpg::runtime
