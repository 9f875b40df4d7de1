// Takes the handovers of the pool, which database/messages.h describes.
//
// A handover goes ahead of the client's statement, and the pool does not wait for an answer. So if
// anything cannot be restored, the session must end before that statement runs. own_work.c sees to
// that.
#include <postgres.h>

#include "access/htup_details.h"
#include "access/xlog.h"
#include "catalog/pg_database.h"
#include "commands/dbcommands.h"
#include "commands/event_trigger.h"
#include "libpq/pqformat.h"
#include "miscadmin.h"
#include "pgstat.h"
#include "utils/acl.h"
#include "utils/syscache.h"

#include "database/extension/pool/caches.h"
#include "database/extension/pool/cursors.h"
#include "database/extension/pool/defaults.h"
#include "database/extension/pool/entries.h"
#include "database/extension/pool/free_sessions.h"
#include "database/extension/pool/handover.h"
#include "database/extension/pool/login_log.h"
#include "database/extension/pool/logins.h"
#include "database/extension/pool/own_work.h"
#include "database/extension/pool/pins.h"
#include "database/extension/pool/reports.h"
#include "database/extension/pool/reuse.h"
#include "database/extension/pool/sequences.h"
#include "database/extension/pool/settings.h"
#include "database/extension/pool/statements.h"
#include "database/extension/pool/volatile_data.h"

static bool is_serving;
static bool has_served_before;

bool has_client(void) {
  return is_serving;
}

// ---- A login ----

bool has_login_triggers(void) {
  HeapTuple row = SearchSysCache1(DATABASEOID, ObjectIdGetDatum(MyDatabaseId));
  if (!HeapTupleIsValid(row))
    return false;
  const bool has_triggers = ((Form_pg_database)GETSTRUCT(row))->dathasloginevt;
  ReleaseSysCache(row);
  return has_triggers;
}

// Another role may have that name by now, and on a standby another database. The client then needs
// a new session.
static void check_names(void) {
  need_transaction();
  if (get_role_oid(MyProcPort->user_name, true) != GetAuthenticatedUserId())
    end_session_quietly();
  if (get_database_oid(MyProcPort->database_name, true) != MyDatabaseId)
    end_session_quietly();
}

// What PostgreSQL does at a login, after the password.
static void log_in(StringInfo startup) {
  check_names();
  // It may have aged while it was free. A standby then leaves the login to the primary.
  if ((has_served_before || RecoveryInProgress()) && is_aged())
    end_session_quietly();
  check_client();
  apply_login(startup);
}

static void count_login(void) {
  need_transaction();
  log_login();
  // PostgreSQL has counted the session's own start.
  if (has_served_before)
    pgstat_report_connect(MyDatabaseId);
}

static void announce_login(void) {
  count_login();
  MyDatabaseHasLoginEventTriggers = has_login_triggers();
  end_transaction();
  EventTriggerOnLogin();
}

// ---- Entries ----

static void take_entry(Entry entry) {
  const char* page = key_after(KEY_SEQUENCES, entry.key);
  const char* statement = key_after(KEY_STATEMENT, entry.key);
  if (statement != NULL)
    statements_restore(statement, entry.value);
  else if (page != NULL)
    sequences_restore(page, entry.value);
  else if (strcmp(entry.key, KEY_LOGIN) == 0)
    set_client_digest(entry.value == NULL ? "" : pnstrdup(entry.value->data, entry.value->len));
  else if (strcmp(entry.key, KEY_STARTUP) == 0 && entry.value != NULL)
    log_in(entry.value);
  else if (strcmp(entry.key, KEY_SETTINGS) == 0 && entry.value != NULL)
    settings_restore(entry.value);
  else if (strcmp(entry.key, KEY_CURSORS) == 0)
    cursors_restore(entry.value);
  else if (strcmp(entry.key, KEY_CURSOR_POSITIONS) == 0)
    cursors_restore_positions(entry.value);
  else if (strcmp(entry.key, KEY_VOLATILE_DATA) == 0)
    volatile_data_restore(entry.value);
  else
    ereport(FATAL, errcode(ERRCODE_PROTOCOL_VIOLATION),
            errmsg("this server cannot restore the \"%s\" of a client of the pool", entry.key));
}

void take_entries(StringInfo message) {
  while (message->cursor < message->len)
    take_entry(read_entry(message));
  end_transaction();
}

void take_newer_entries(StringInfo message) {
  while (message->cursor < message->len) {
    const Entry entry = read_entry(message);
    if (strcmp(entry.key, KEY_SETTINGS) == 0 && entry.value != NULL)
      settings_update(entry.value);
    else
      take_entry(entry);
  }
  end_transaction();
}

// ---- Handovers ----

void clear_state(void) {
  forget_caches();
  statements_clear();
  sequences_clear();
  cursors_restore(NULL);
  cursors_restore_positions(NULL);
  volatile_data_restore(NULL);
  settings_clear();
}

static void name_move(void* unused) {
  errcontext("while the pool moved this client to another session");
}

static void take_move(StringInfo message) {
  ErrorContextCallback context = {.previous = error_context_stack, .callback = name_move};
  error_context_stack = &context;
  forget_caches();
  take_entries(message);
  error_context_stack = context.previous;
}

static void set_free(void) {
  if (is_database_needed())
    end_session_quietly();
  clear_state();
  // On a plain server, a client's statistics are complete once it has left.
  pgstat_force_next_flush();
}

void take_finished_login(StringInfo message) {
  // If this fails, the session ends without a client, so the pool gives that client another one.
  is_serving = false;
  mark_session_free(false);
  clear_state();
  check_names();
  look_up_own_role();
  take_entries(message);
  count_login();
  is_serving = true;
}

void take_pool_handover(HandoverKind kind, StringInfo message) {
  const uint32 pool = pq_getmsgint(message, 4);
  const int32 most_pinned = (int32)pq_getmsgint(message, 4);
  pins_take_limit(pool, most_pinned);
  is_serving = kind != HANDOVER_FREE;
  mark_session_free(!is_serving);

  switch (kind) {
    case HANDOVER_FREE:
      set_free();
      return;
    case HANDOVER_MOVE:
    case HANDOVER_PARTIAL_MOVE:
      take_move(message);
      statements_end_move(kind == HANDOVER_PARTIAL_MOVE);
      break;
    case HANDOVER_LOGIN:
      clear_state();
      take_entries(message);
      announce_login();
      break;
    default:
      elog(ERROR, "the pool has sent a handover of the unknown kind %d", kind);
  }
  has_served_before = true;
  settings_tell_client();
}
