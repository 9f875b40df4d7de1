#include "supervisor/daemon/health/replica_check.hpp"

#include <utility>

namespace fluxpg::runtime {

namespace {

constexpr Duration kReplicaEvery = seconds(30);  // a replica with the same position after this time has made no progress
constexpr Duration kComplaintEvery = seconds(5);
constexpr Duration kReplicaDeadline = seconds(10);
// This node is ahead if it was a primary at the same time. Or the primary has deleted the next WAL file. Then the primary's timeline,
// and its history.
constexpr const char* kFitsPrimary = R"(
SELECT pg_current_wal_flush_lsn() < lsn,
  NOT EXISTS (SELECT FROM pg_ls_dir('pg_wal', false, false) name
              WHERE name ~ '^[0-9A-F]{24}$' AND substr(name, 9) <= substr(coalesce(nullif($2, ''), pg_walfile_name(lsn + 1)), 9)),
  timeline, encode(pg_read_binary_file('pg_wal/' || timeline || '.history', 0, 1000000, true), 'escape')
FROM (SELECT '0/0'::pg_lsn + $1::numeric AS lsn, left(pg_walfile_name(pg_current_wal_flush_lsn()), 8) AS timeline) mine)";

}  // namespace

void ReplicaCheck::look(const supervisor::MemberRow& own, const Symptom* complaint) {
  const TimePoint now = context_.now().boot;
  const bool waits = own.postgres == supervisor::PostgresRole::kReplica && own.vitals && !own.vitals->streams;
  const std::uint64_t lsn = waits ? own.vitals->received_lsn : 0;
  stands_still_ = stands_still_ && lsn == lsn_;
  if (now >= next_look_) {
    next_look_ = now + kReplicaEvery / context_.settings.rules.repair_speedup;
    stands_still_ = std::exchange(lsn_, lsn) == lsn && lsn != 0;
    if (stands_still_ && complaint == nullptr) return ask_primary({{.end = lsn}, "", true}, /*as_superuser=*/true);
  }
  if (complaint == nullptr || now < next_complaint_ || session_) return;
  next_complaint_ = now + kComplaintEvery;
  reading_.run([directory = context_.settings.postgres_data_dir] { return read_own_wal(directory); },
               [this, lsn, file = segment_named_in(complaint->text)](OwnWal wal) {
                 if (lsn != 0) wal.end = lsn;
                 if (wal.end != 0 || !file.empty()) ask_primary({wal, file, stands_still_}, /*as_superuser=*/true);
               });
}

void ReplicaCheck::ask_primary(const Question& question, bool as_superuser) {
  session_.emplace(context_, through_port(context_.settings, context_.settings.primary_port, as_superuser));
  const Sql sql{kFitsPrimary, {std::to_string(question.wal.end), question.file}, kReplicaDeadline};
  session_->run(sql, [this, question, as_superuser](const SqlResult& rows) {
    if (!rows && as_superuser) return ask_primary(question, /*as_superuser=*/false);
    if (rows) {
      const std::vector<std::string>& row = rows->at(0);
      const bool ahead = row.at(0) == "t", cannot_follow = ahead || row.at(1) == "t";
      const bool forked = has_forked(question.wal, number_from_hex(row.at(2)).value_or(0), row.at(3));
      context_.feed(supervisor::ReplicaSeen{cannot_follow && question.stands_still, ahead, cannot_follow || forked});
    }
    session_.reset();
  });
}

}  // namespace fluxpg::runtime
