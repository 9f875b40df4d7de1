// Gives log_connections its meaning for the pool. PostgreSQL itself logs only the start of a
// session, which may then serve many clients.
#include <postgres.h>

#include "libpq/libpq-be.h"
#include "miscadmin.h"
#include "utils/conffiles.h"
#include "utils/guc.h"
#include "utils/timestamp.h"

#include "database/extension/common/majors.h"
#include "database/extension/pool/login_log.h"

static bool is_on_in_files(void) {
  ConfigVariable* line = NULL;
  ConfigVariable* last = NULL;
  ParseConfigFile(ConfigFileName, false, NULL, 0, CONF_FILE_START_DEPTH, DEBUG1, &line, &last);
  // The last line wins.
  bool is_on = false;
  for (; line != NULL; line = line->next) {
    if (line->name != NULL && pg_strcasecmp(line->name, "log_connections") == 0)
      is_on = value_logs_logins(line->value);
  }
  return is_on;
}

// A reload changes this setting only for new sessions, and a new client must count as one.
static bool logs_connections(void) {
  static TimestampTz read_after_reload;
  static bool is_on;
  if (PgReloadTime < MyStartTimestamp)
    return session_logs_logins();
  if (read_after_reload != PgReloadTime) {
    read_after_reload = PgReloadTime;
    is_on = is_on_in_files();
  }
  return is_on;
}

void log_login(void) {
  if (!logs_connections())
    return;
  const bool has_name = application_name != NULL && application_name[0] != '\0';
  ereport(LOG,
          errmsg_internal("connection authorized: user=%s database=%s%s%s (by the pool)",
                          MyProcPort->user_name, MyProcPort->database_name,
                          has_name ? " application_name=" : "", has_name ? application_name : ""),
          errhidestmt(true));
}
