// Runs SQL in the database to which the file of a table or index belongs.
#pragma once

#include <optional>

#include "supervisor/daemon/clients/sql_session.hpp"
#include "supervisor/daemon/os/volume/page_files.hpp"

namespace fluxpg::daemon {

// Opens `session` there, and runs `query` with the file's tablespace as $1 and its number as $2.
inline void ask_about_file(const Context& context, std::optional<SqlSession>& session,
                           const std::string& path, const char* query,
                           const std::function<void(const SqlResult&)>& done) {
  const Relation relation = relation_of(path);
  session.emplace(context);
  session->run({"SELECT datname FROM pg_database WHERE oid = $1::oid", {relation.database}},
               [&context, &session, relation, query, done](const SqlResult& rows) {
                 SqlLogin login = own_postgres(context.settings);
                 // Under another name, its work has no precedence over that of clients.
                 login["application_name"] = "fluxpg repair";
                 if (rows && !rows->empty())
                   login["dbname"] = rows->front().at(0);
                 session.emplace(context, login);
                 session->run({query, {relation.tablespace, relation.file}}, done);
               });
}

}  // namespace fluxpg::daemon
