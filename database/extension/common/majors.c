// Has one set of functions for each major. A new major also needs a look at each row of
// docs/internals/postgres-internals.md, so it does not compile until it has its own set.
#include <postgres.h>

#include "plpgsql.h"
#include "postmaster/postmaster.h"
#include "storage/proc.h"
#include "tcop/backend_startup.h"
#include "utils/builtins.h"
#include "utils/guc_hooks.h"

#include "database/extension/common/majors.h"

#if PG_VERSION_NUM < 180000

int count_fast_lock_slots(void) {
  return FP_LOCK_SLOTS_PER_BACKEND;
}

void mark_as_regular_session(bool is_regular) {
  MyProc->isBackgroundWorker = !is_regular;
}

void finish_column(TupleDesc columns, int index) {}

void mark_as_replaced(PLpgSQL_function* function) {
  Assert(function->use_count == 0);
  function->fn_xmin = InvalidTransactionId;
}

bool sql_functions_stay_parsed(void) {
  return false;
}

bool session_logs_logins(void) {
  return Log_connections;
}

bool value_logs_logins(char* value) {
  bool is_on;
  return parse_bool(value, &is_on) && is_on;
}

#elif PG_VERSION_NUM < 190000

int count_fast_lock_slots(void) {
  return FastPathLockSlotsPerBackend();
}

void mark_as_regular_session(bool is_regular) {
  MyProc->isRegularBackend = is_regular;
}

// Rows are taken apart by a second, compact copy of each column.
void finish_column(TupleDesc columns, int index) {
  populate_compact_attribute(columns, index);
}

void mark_as_replaced(PLpgSQL_function* function) {
  Assert(function->cfunc.use_count == 0);
  function->cfunc.fn_xmin = InvalidTransactionId;
}

bool sql_functions_stay_parsed(void) {
  return true;
}

// The setting is a list of the steps of a login.
bool session_logs_logins(void) {
  return (log_connections & LOG_CONNECTION_AUTHORIZATION) != 0;
}

bool value_logs_logins(char* value) {
  void* steps = NULL;
  if (!check_log_connections(&value, &steps, PGC_S_FILE))
    return false;
  const bool is_on = (*(const int*)steps & LOG_CONNECTION_AUTHORIZATION) != 0;
  guc_free(steps);
  return is_on;
}

#else
#error "fluxpg's module has not been reviewed for this major of PostgreSQL"
#endif
