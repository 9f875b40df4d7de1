#include "supervisor/daemon/config/render/postgresql.hpp"

#include <algorithm>
#include <sstream>

namespace fluxpg::render {

namespace {

constexpr std::uint64_t kMega = 1 << 20;

std::string mega(std::uint64_t bytes, std::uint64_t least, std::uint64_t most) {
  return std::to_string(std::clamp(bytes / kMega, least, most)) + "MB";
}

}  // namespace

std::string postgresql_conf(const PostgresqlInputs& in) {
  std::ostringstream out;
  out << "# Written by fluxpgd. Change PostgreSQL's settings with POSTGRES_SETTINGS or patronictl "
         "edit-config: they win over these.\n"
         // initdb writes these four, but Patroni replaces initdb's file. In a cluster of an earlier
         // version, Patroni kept that file as postgresql.base.conf.
         "datestyle = 'iso, mdy'\n"
         "timezone = 'Etc/UTC'\n"
         "log_timezone = 'Etc/UTC'\n"
         "default_text_search_config = 'pg_catalog.english'\n"
         // The error's code comes before all that a client can choose, so that `fluxpgctl doctor
         // --report` finds it.
         "log_line_prefix = '%m [%p] %e %q%u@%d (%a) '\n"
      << "include_if_exists = '" << in.data_dir
      << "/postgresql.base.conf'\n"
      // Containers have 64 MB of /dev/shm, too little for parallel queries.
      << "dynamic_shared_memory_type = 'sysv'\n"
      // Patroni, fluxpgd and the backups get in when applications have taken all other sessions.
      << "superuser_reserved_connections = 10\n"
      // Otherwise a statement keeps its locks until it has something to tell a client that is gone.
      << "client_connection_check_interval = '1s'\n"
      // A long read on a standby keeps its rows, and may delay the replay. The read port skips that
      // standby meanwhile.
      << "hot_standby_feedback = on\n"
      << "max_standby_streaming_delay = '5min'\n"
      // Until this timeout, commits wait for an unreachable standby. The default is 60 s.
      << "wal_sender_timeout = '10s'\n"
      << "wal_receiver_timeout = '10s'\n"
      // The replies show an idle primary that its standbys would confirm a commit. The default is
      // 10 s.
      << "wal_receiver_status_interval = '2s'\n"
      // A standby without a primary sleeps this long between two attempts, even if it is promoted
      // meanwhile. The default is 5 s.
      << "wal_retrieve_retry_interval = '500ms'\n";
  if (in.memory != 0) {
    // The rest of the memory is for sessions, the page cache, etcd, Patroni, HAProxy and fluxpgd.
    out << "shared_buffers = '" << mega(in.memory / 4, 32, 16384) << "'\n"
        << "effective_cache_size = '" << mega(in.memory / 2, 64, 1 << 20) << "'\n"
        << "maintenance_work_mem = '" << mega(in.memory / 16, 16, 2047) << "'\n"
        << "autovacuum_work_mem = '" << mega(in.memory / 32, 16, 1024) << "'\n"
        << "work_mem = '" << mega(in.memory / 256, 4, 64) << "'\n";
  }
  if (in.volume != 0) {
    // Slots and the archive's queue hold back the same files, each up to a fifth of the volume.
    // Only a checkpoint deletes files, and one comes after a tenth at most. A replica that needs
    // deleted WAL is cloned again.
    out << "max_slot_wal_keep_size = '" << mega(in.volume / 5, 64, 1 << 20) << "'\n"
        << "max_wal_size = '" << mega(in.volume / 10, 48, 1024) << "'\n";
  }
  return out.str();
}

}  // namespace fluxpg::render
