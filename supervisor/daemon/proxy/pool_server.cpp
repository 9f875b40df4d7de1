#include "supervisor/daemon/proxy/pool_server.hpp"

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

PoolServer::PoolServer(const Context& context)
    : context_(context),
      session_(context),
      trouble_(context.log, "The pools can look up passwords again.") {}

void PoolServer::look(const std::string& version) {
  if (version.empty()) {
    version_ = "";
    return trouble_.set("");
  }
  if (version == version_ || session_.busy() || context_.now().boot - failed_at_ < seconds(1))
    return;
  session_.run({kKeepRole}, [this, version](const SqlResult& result) {
    if (!result) {
      failed_at_ = context_.now().boot;
      const bool lasts =
          result.error().kind == SqlError::Kind::kFailed && result.error().state.starts_with("42");
      if (lasts)
        trouble_.set("The pools may not be able to look up passwords: " + result.error().text +
                     ".");
      return;
    }
    trouble_.set("");
    version_ = version;
  });
}

}  // namespace fluxpg::daemon
