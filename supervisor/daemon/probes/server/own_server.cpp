#include "supervisor/daemon/probes/server/own_server.hpp"

#include <fluxpg/contract.h>

#include <sstream>
#include <utility>

#include "base/ids.hpp"

namespace fluxpg::daemon {

namespace {

// It must see whether other sessions are read-only, so it does not override that.
SqlLogin observer(const Settings& settings) {
  SqlLogin login = own_postgres(settings);
  std::string& options = login["options"];
  constexpr std::string_view kWritable = "-c default_transaction_read_only=off";
  if (const std::size_t at = options.find(kWritable); at != std::string::npos)
    options.erase(at, kWritable.size());
  options += " -c lock_timeout=3s -c jit=off";
  return login;
}

// Uses the functions behind the views, which join catalogs that a user can lock.
std::string sample_query() {
  return R"(
SELECT CASE WHEN NOT standby THEN left(pg_walfile_name(pg_current_wal_flush_lsn()), 8) END,
  CASE WHEN standby THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) ELSE pg_current_wal_flush_lsn() END - '0/0',
  CASE WHEN standby THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END - '0/0',
  (SELECT status = 'streaming' AND (receiver_timeout = '0' OR now() - last_msg_receipt_time < receiver_timeout)
   FROM pg_stat_get_wal_receiver()),
  current_setting('default_transaction_read_only')::bool,
  (SELECT max(age(datfrozenxid)) >= 2147483647 - 3000000 FROM pg_database WHERE datconnlimit <> -2),
  sessions >= current_setting('max_connections')::int - greatest()" +
         std::to_string(FLUXPG_KEPT_SESSIONS) + R"(,
    current_setting('superuser_reserved_connections')::int + coalesce(current_setting('reserved_connections', true)::int, 0)),
  waits_for_wal,
  unconfirmed,
  current_setting('synchronous_standby_names'),
  extract(epoch FROM sender_timeout)::int,
  extract(epoch FROM least(nullif(sender_timeout / 2, '0'), nullif(current_setting('wal_receiver_status_interval')::interval, '0')))::int,
  (SELECT max(param2) FROM pg_stat_get_progress_info('BASEBACKUP')),
  (SELECT count(*) FROM pg_stat_get_wal_senders()
   WHERE state = 'streaming' AND sync_priority > 0 AND flush_lsn < sent_lsn AND flush_lag > '5 s'),
  current_setting('max_connections'), current_setting('fluxpg.changes', true), pg_conf_load_time(),
  CASE WHEN current_setting('data_checksums')::bool THEN
    (SELECT coalesce(extract(epoch FROM greatest(max(pg_stat_get_db_checksum_last_failure(oid)), pg_stat_get_db_checksum_last_failure(0))), 0)
     FROM pg_database) END,
  (SELECT string_agg(pid || ' ' || extract(epoch FROM reply_time), ' ') FROM pg_stat_get_wal_senders()
   WHERE state = 'streaming' AND sync_priority > 0),
  replay_is_held,
  computing,
  replay_awaits_wal,
  current_setting('max_replication_slots'), current_setting('max_wal_senders'),
  sessions
FROM (SELECT pg_is_in_recovery() AS standby,
        current_setting('wal_sender_timeout')::interval AS sender_timeout,
        current_setting('wal_receiver_timeout')::interval AS receiver_timeout,
        count(*) FILTER (WHERE backend_type = 'client backend') AS sessions,
        count(*) FILTER (WHERE state = 'active' AND wait_event IS NULL AND pid <> pg_backend_pid()) AS computing,
        bool_or(lower(wait_event) IN ('walwrite', 'walsync', 'walinsert', 'walbufmapping', 'walinitwrite', 'walinitsync', 'xidgen'))
          AS waits_for_wal,
        bool_or(backend_type = 'startup'
                AND (wait_event_type IN ('Lock', 'BufferPin') OR wait_event ~ '^Recovery(Pause|ApplyDelay|Conflict)')) AS replay_is_held,
        bool_or(wait_event = 'RecoveryWalStream') AS replay_awaits_wal,
        min(coalesce(backend_xid::text, pid::text)) FILTER (WHERE wait_event = 'SyncRep') AS unconfirmed
      FROM pg_stat_get_activity(NULL)) AS server)";
}

}  // namespace

std::optional<supervisor::health::Sample> sample_from(const SqlRows& rows) {
  if (rows.size() != 1 || rows.front().size() != 25)
    return std::nullopt;
  auto field = rows.front().begin();
  const auto number = [&field] { return number_from_decimal(*field++).value_or(0); };
  const auto flag = [&field] { return *field++ == "t"; };
  supervisor::health::Sample sample;
  sample.timeline = number_from_hex(*field++).value_or(0);
  sample.flushed = number();
  sample.replayed = number();
  sample.streams = flag();
  sample.read_only = flag();
  sample.out_of_ids = flag();
  sample.crowded = flag();
  sample.waits_for_wal = flag();
  sample.unconfirmed = *field++;
  sample.needed = standbys_needed(*field++);
  sample.sender_timeout = seconds(number());
  sample.replies_every = seconds(number());
  sample.clone_bytes = number();
  sample.late_standbys = number();
  sample.max_connections = number();
  sample.lacks_module = field->empty();
  sample.changes = number();
  sample.settings_read = *field++;
  sample.checksum_failed = *field++;
  std::istringstream senders(*field++);
  for (int pid = 0; senders >> pid;)
    senders >> sample.replies[pid];
  sample.replay_is_held = flag();
  sample.computing = number();
  sample.replay_awaits_wal = flag();
  sample.max_replication_slots = number();
  sample.max_wal_senders = number();
  sample.sessions = number();
  return sample;
}

std::size_t standbys_needed(const std::string& names) {
  if (names.empty())
    return 0;
  const std::size_t list = names.find('(');
  const std::size_t digits = names.find_first_of("0123456789\"");
  if (list == std::string::npos || digits > list)
    return 1;
  return number_from_decimal(names.substr(digits, names.find_first_of(" (", digits) - digits))
      .value_or(1);
}

OwnServer::OwnServer(const Context& context)
    : context_(context), session_(context, observer(context.settings)) {
  if (context.settings.patroni_manage)
    context.feed(told_);  // clients need a route, even if this PostgreSQL never answers
  session_.when_lost([this] {
    prepared_ = false;
    become(ServerState::kDown);
  });
}

std::string OwnServer::version() const {
  return state_ == ServerState::kPrimary
             ? std::to_string(sample_.changes) + " " + sample_.settings_read
             : "";
}

void OwnServer::watch(bool closely) {
  watches_closely_ = closely;
  look();
}

void OwnServer::look() {
  if (asking_)
    return;
  asking_ = true;
  const std::string prepare =
      prepared_ ? "" : "DEALLOCATE ALL; PREPARE vitals AS " + sample_query() + "; ";
  session_.run({prepare + "EXECUTE vitals"}, [this](const SqlResult& result) { take(result); });
}

void OwnServer::take(const SqlResult& result) {
  auto sample = result ? sample_from(*result) : std::nullopt;
  prepared_ = sample.has_value();
  error_ = result ? SqlError{} : result.error();
  if (sample) {
    sample_ = std::move(*sample);
    become(sample_.timeline == 0 ? ServerState::kStandby : ServerState::kPrimary);
    sampled_();
  } else if (!result && result.error().state != "55P03") {  // a lock on a catalog changes no role
    // A server that is only slow, or that refuses this login, may well serve others.
    const SqlError& error = result.error();
    const bool down = (error.kind == SqlError::Kind::kNoConnection && error.state.empty()) ||
                      error.state.starts_with("57P");
    become(down ? ServerState::kDown : ServerState::kUnknown);
  }
  asking_ = watches_closely_;
  if (!watches_closely_)
    return;
  context_.later(milliseconds(state_ == ServerState::kStandby ? 40 : 200), [this] {
    asking_ = false;
    look();
  });
}

void OwnServer::become(ServerState state) {
  state_ = state;
  const supervisor::ServerSeen seen{state, sample_.max_connections, changes(), version()};
  if (seen == told_)
    return;
  told_ = seen;
  context_.feed(seen);
}

}  // namespace fluxpg::daemon
