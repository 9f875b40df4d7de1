#include "supervisor/daemon/performers/proxy/pool_role.hpp"

namespace fluxpg::daemon {

namespace {

// Changes nothing that is right. Does not wait for the standbys, because each new primary looks
// again.
constexpr const char* kKeepRole =
    R"(SET LOCAL synchronous_commit = local; SET LOCAL lock_timeout = '3s';
DO $$ BEGIN
  IF to_regrole('fluxpg_pool') IS NULL THEN CREATE ROLE fluxpg_pool LOGIN; END IF;
  IF (SELECT NOT rolcanlogin OR rolsuper OR rolcreaterole OR rolcreatedb OR rolreplication OR rolbypassrls OR rolconnlimit <> -1
        OR rolpassword IS NOT NULL FROM pg_authid WHERE rolname = 'fluxpg_pool') THEN
    ALTER ROLE fluxpg_pool LOGIN NOSUPERUSER NOCREATEROLE NOCREATEDB NOREPLICATION NOBYPASSRLS CONNECTION LIMIT -1 PASSWORD NULL;
  END IF;
  IF NOT has_database_privilege('fluxpg_pool', 'postgres', 'CONNECT') THEN GRANT CONNECT ON DATABASE postgres TO fluxpg_pool; END IF;
  IF NOT has_column_privilege('fluxpg_pool', 'pg_authid', 'rolpassword', 'SELECT') THEN
    GRANT SELECT (rolname, rolpassword, rolcanlogin, rolvaliduntil, rolsuper, rolconnlimit) ON pg_authid TO fluxpg_pool;
  END IF;
END $$;)";

}  // namespace

void PoolRole::handle(const supervisor::KeepPoolRole& order) {
  wanted_ = order.version;
  if (wanted_.empty()) {
    done_ = "";
    trouble_.set("");
  }
  retry();
}

void PoolRole::retry() {
  if (wanted_ == done_ || wanted_.empty() || session_.busy())
    return;
  session_.run({kKeepRole}, [this, version = wanted_](const SqlResult& result) {
    if (!result) {
      const bool lasts =
          result.error().kind == SqlError::Kind::kFailed && result.error().state.starts_with("42");
      if (lasts)
        trouble_.set("The pools may not be able to look up passwords: " + result.error().text +
                     ".");
      return;
    }
    trouble_.set("");
    done_ = version;
  });
}

}  // namespace fluxpg::daemon
