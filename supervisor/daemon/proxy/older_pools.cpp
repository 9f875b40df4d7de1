#include "supervisor/daemon/proxy/older_pools.hpp"

#include <algorithm>

namespace fluxpg::runtime {

namespace {

// PgBouncer tracks the first five by itself. database/extension/pool/older_pools.c makes PostgreSQL report the others.
constexpr const char* kTrackedSettings =
    "application_name,client_encoding,datestyle,standard_conforming_strings,timezone,bytea_output,check_function_bodies,"
    "client_min_messages,default_transaction_deferrable,default_transaction_isolation,extra_float_digits,fluxpg.login,fluxpg.read_only,"
    "idle_in_transaction_session_timeout,idle_session_timeout,intervalstyle,lock_timeout,role,row_security,search_path,statement_timeout,"
    "synchronous_commit,transaction_timeout,work_mem,xmloption";

bool is_older(const RouteReport& report) { return !report.name.empty() && report.pool < kPoolVersion; }

}  // namespace

std::string tracked_settings() { return kTrackedSettings; }

// PgBouncer gives each new client the values that it saw first. work_mem differs between hosts, so its default is left out.
std::string settings_digest_query() {
  return "SELECT md5(concat(version(), "
         "(SELECT array_agg(s ORDER BY setdatabase, setrole) FROM pg_db_role_setting s), "
         "(SELECT array_agg(name || setting ORDER BY name) FROM pg_file_settings WHERE applied AND lower(name) = ANY ('{" +
         tracked_settings() + ",default_transaction_read_only}') AND (name <> 'work_mem' OR sourcefile NOT LIKE '/etc/%'))))";
}

bool outdates_sessions(const RouteReport& before, const RouteReport& now) {
  return now.settings != before.settings || (now.changes != 0 && (now.changes != before.changes || now.name != before.name));
}

bool may_keep_sessions(bool keeps_now, const std::vector<RouteNode>& nodes, const RouteReport& primary) {
  return keeps_now ? !is_older(primary) : std::ranges::none_of(nodes, is_older, &RouteNode::report);
}

}  // namespace fluxpg::runtime
