// Reports a client's state to the pool after each transaction, and takes that of the next client when the pool hands the session over.
#include "pool.h"

#include "access/htup_details.h"
#include "catalog/pg_database.h"
#include "catalog/pg_language.h"
#include "catalog/pg_proc.h"
#include "commands/event_trigger.h"
#include "common/string.h"
#include "libpq/libpq.h"
#include "libpq/pqformat.h"
#include "miscadmin.h"
#include "pgstat.h"
#include "storage/ipc.h"
#include "storage/pmsignal.h"
#include "tcop/tcopprot.h"
#include "utils/acl.h"
#include "utils/fmgroids.h"
#include "utils/memutils.h"
#include "utils/syscache.h"

#define WISH "fluxpg.keep"    // in the startup packet of a pool that lets its clients keep their sessions
#define HANDOVER_MESSAGE 'h'  // follows the query that announces it. PgBouncer takes no such message from a client

// The last two come from the router of local reads.
typedef enum { LOG_IN = 'l', MOVE = 'm', SET_FREE = 'f', ADOPT = 'a', READ = 'r', AWAIT = 'w' } Handover;

bool is_kept;
static const PQcommMethods* of_socket;
static MemoryContext scratch;
static bool is_routed, has_new_settings;  // since the router was last told
static bool has_started, has_client, has_had_client, is_spent;
static bool had_event_triggers, discards_sequences;
static bool holds_result;  // of an earlier statement of this query
static int muted;          // for so many answers, because no client waits for them

void report(char kind, const char* key, const StringInfoData* value) {
  StringInfoData message;
  initStringInfo(&message);
  appendStringInfoChar(&message, kind);
  put_text(&message, key);
  if (value != NULL) appendBinaryStringInfo(&message, value->data, value->len);
  of_socket->putmessage(REPORT_MESSAGE, message.data, message.len);
  pfree(message.data);
}

void report_entry(const char* key, const StringInfoData* value) { report(value != NULL ? 'p' : 'd', key, value); }

static void report_status(void) {
  static const char* reported;
  const char* status = is_pinned() ? "pinned" : has_hidden_too_many() ? "worn" : is_spent ? "spent" : "clean";
  if (reported == NULL || strcmp(reported, status) != 0) report('s', reported = status, NULL);
}

// Unless that would send a result early: a client that gets one may block until it has the others.
void report_status_now(void) {
  report_status();
  if (!holds_result) pq_flush();
}

// This may run in a signal handler.
static void report_end(void) { of_socket->putmessage(REPORT_MESSAGE, "x", sizeof("x")); }

void end_quietly(void) {
  report_end();
  pq_flush();
  proc_exit(0);
}

void need_transaction(void) {
  if (!IsTransactionState()) StartTransactionCommand();
  MemoryContextSwitchTo(scratch);
}

static void end_transaction(void) {
  if (IsTransactionState()) CommitTransactionCommand();
  MemoryContextSwitchTo(scratch);
}

// Without a handler every error ends the session, so no statement runs with half a state.
static void between_transactions(void (*work)(void)) {
  sigjmp_buf* const handler = PG_exception_stack;
  const MemoryContext before = MemoryContextSwitchTo(scratch);
  const uint32 cancels_held = QueryCancelHoldoffCount++;
  PG_exception_stack = NULL;
  work();
  end_transaction();
  PG_exception_stack = handler;
  QueryCancelHoldoffCount = cancels_held;
  MemoryContextSwitchTo(before);
  MemoryContextReset(scratch);
}

static void report_state(void) {
  if (!has_started) {
    has_started = true;
    event_triggers = had_event_triggers;
    mark_session_free(true);
  }
  if (is_local && muted == 0) standby_report();
  if (is_local) return;
  has_new_settings = has_new_settings || settings_may_differ;
  if (has_client) {
    settings_report();
    statements_report();
    pins_review(!sequences_report());
  }
  report_status();
  if (!is_routed || !has_client || muted > 0) return;
  primary_report(has_new_settings);
  has_new_settings = false;
}

static bool has_login_triggers(void) {
  const HeapTuple row = SearchSysCache1(DATABASEOID, ObjectIdGetDatum(MyDatabaseId));
  const bool has = HeapTupleIsValid(row) && ((Form_pg_database)GETSTRUCT(row))->dathasloginevt;
  if (HeapTupleIsValid(row)) ReleaseSysCache(row);
  return has;
}

// What PostgreSQL does at a login, after the password.
static void log_in(StringInfo startup, bool is_new) {
  need_transaction();
  if (get_role_oid(MyProcPort->user_name, true) != GetAuthenticatedUserId()) end_quietly();  // another role has that name by now
  check_pool_client();
  apply_login(startup);
  if (!is_new) return;
  if (has_had_client) pgstat_report_connect(MyDatabaseId);
  MyDatabaseHasLoginEventTriggers = has_login_triggers();
  end_transaction();
  EventTriggerOnLogin();
  MemoryContextSwitchTo(scratch);
}

static void take_entry(const char* key, StringInfo value, Handover kind) {
  if (strcmp(key, "login") == 0) {
    logins_take_digest(value == NULL ? "" : pnstrdup(value->data, value->len));
  } else if (strcmp(key, "startup") == 0 && value != NULL) {
    log_in(value, kind == LOG_IN);
  } else if (strcmp(key, KEY_SETTINGS) == 0 && value != NULL) {
    end_transaction();
    settings_restore(value);
  } else if (strcmp(key, KEY_SEQUENCES) == 0) {
    sequences_restore(value);
  } else if (strncmp(key, KEY_STATEMENT, strlen(KEY_STATEMENT)) == 0) {
    statements_restore(key + strlen(KEY_STATEMENT), value);
  } else {
    ereport(FATAL, errcode(ERRCODE_PROTOCOL_VIOLATION), errmsg("this server cannot restore the \"%s\" of a client of the pool", key));
  }
}

static void name_move(void* unused) { errcontext("while the pool moved this client to another session"); }

static void take_entries(StringInfo message, Handover kind) {
  while (message->cursor < message->len) {
    const char* key = pq_getmsgrawstring(message);
    const int size = (int)pq_getmsgint(message, 4);
    StringInfoData value = {.data = size < 0 ? NULL : (char*)pq_getmsgbytes(message, size), .len = size};
    take_entry(key, size < 0 ? NULL : &value, kind);
  }
  end_transaction();
}

// The entries may need catalogs that the standby has yet to replay.
static void take_read(StringInfo message) {
  if (!standby_await_replay(message)) return;
  const uint64 digest = pq_getmsgint64(message);
  take_entries(message, MOVE);
  standby_begin_read(digest);
}

static void take_handover(void) {
  StringInfoData message;
  initStringInfo(&message);
  pq_startmsgread();
  const bool is_whole = pq_getbyte() == HANDOVER_MESSAGE && pq_getmessage(&message, PQ_LARGE_MESSAGE_LIMIT) == 0;
  const Handover kind = is_whole ? pq_getmsgbyte(&message) : 0;
  if (!is_whole || is_local != (kind == READ) || (is_pinned() && kind != AWAIT))
    ereport(FATAL, errcode(ERRCODE_PROTOCOL_VIOLATION), errmsg("only the pool can hand a session over"));
  muted = (int)pq_getmsgint(&message, 4);
  if (kind == READ) return take_read(&message);
  if (kind == AWAIT) return reads_await_visible(pq_getmsgint64(&message));
  const uint32 pool = pq_getmsgint(&message, 4);
  pins_take_limit(pool, (int32)pq_getmsgint(&message, 4));
  has_client = kind != SET_FREE;
  mark_session_free(!has_client);
  if (!has_client && must_vacate()) end_quietly();

  ErrorContextCallback context = {error_context_stack, name_move, NULL};
  if (kind == MOVE) error_context_stack = &context;
  if (kind != MOVE) {
    statements_clear();
    sequences_restore(NULL);
    settings_clear();
  }
  take_entries(&message, kind);
  error_context_stack = context.previous;
  has_had_client = has_had_client || has_client;
  has_client ? settings_tell_client() : pgstat_force_next_flush();
}

static bool is_fatal(const char* error, size_t size) { return memmem(error, size, "\0VFATAL", sizeof("\0VFATAL")) != NULL; }

static int put_message(char type, const char* data, size_t size) {
  switch (type) {
    case PqMsg_EmptyQueryResponse:
      if (debug_query_string == NULL || strcmp(debug_query_string, FLUXPG_HANDOVER_QUERY) != 0 || IsTransactionOrTransactionBlock()) break;
      between_transactions(take_handover);
      return 0;
    case PqMsg_ParseComplete:
      statements_follow_parse();
      if ((is_routed || is_local) && pg_str_endswith(debug_query_string, FLUXPG_PARSED_AGAIN)) return 0;
      break;
    case PqMsg_NotificationResponse:
      if (is_routed) primary_report_notification();
      if (has_client) return of_socket->putmessage(type, data, size);  // also during a handover of the router
      break;
    case PqMsg_CommandComplete:
      holds_result = true;
      break;
    case PqMsg_CloseComplete:
      statements_may_differ = true;
      break;
    case PqMsg_ParameterStatus:
      settings_may_differ = true;
      if (has_client) return of_socket->putmessage(type, data, size);
      break;
    case PqMsg_NoticeResponse:
      if (GetQuitSignalReason() != PMQUIT_NOT_SENT) report_end();
      break;
    case PqMsg_ErrorResponse:
      if (!is_fatal(data, size)) break;
      if (has_started && (!has_client || shared->stopping || !PostmasterIsAliveInternal())) report_end();
      muted = 0;
      break;
    case PqMsg_ReadyForQuery:
      holds_result = false;
      if (data[0] == 'I') between_transactions(report_state);
      if (data[0] == 'T' && is_routed) primary_report_locks();
      if (muted == 0) break;
      --muted;
      return 0;
    default:
      break;
  }
  return muted > 0 ? 0 : of_socket->putmessage(type, data, size);
}

// NULL if there is none. PostgreSQL would take it for a setting.
const char* take_startup_option(Port* port, const char* name) {
  for (int i = 0; i < list_length(port->guc_options); i += 2) {
    if (strcmp(list_nth(port->guc_options, i), name) != 0) continue;
    const char* value = list_nth(port->guc_options, i + 1);
    port->guc_options = list_delete_nth_cell(list_delete_nth_cell(port->guc_options, i), i);
    return value;
  }
  return NULL;
}

bool kept_begin_session(Port* port) {
  static PQcommMethods ours;
  const char* wish = take_startup_option(port, WISH);
  is_kept = wish != NULL || is_local;
  is_routed = wish != NULL && strcmp(wish, "routed") == 0;
  if (!is_kept) return false;
  scratch = AllocSetContextCreate(TopMemoryContext, "fluxpg session", ALLOCSET_DEFAULT_SIZES);
  of_socket = PqCommMethods;
  ours = *of_socket;
  ours.putmessage = put_message;
  PqCommMethods = &ours;
  note_defaults();
  had_event_triggers = event_triggers;
  event_triggers = false;  // until the session has started, because the login triggers are for its clients
  statements_begin_session();
  sequences_begin_session();
  pins_begin_session();
  return true;
}

void kept_before_function(Oid function) {
  if (!is_kept) return;
  const HeapTuple row = function < FirstNormalObjectId ? NULL : SearchSysCache1(PROCOID, ObjectIdGetDatum(function));
  // The statements of functions in SQL and PL/pgSQL pass the hooks themselves.
  settings_may_differ =
      settings_may_differ || function == F_SET_CONFIG ||
      (row != NULL && (((Form_pg_proc)GETSTRUCT(row))->prolang == ClanguageId || !heap_attisnull(row, Anum_pg_proc_proconfig, NULL)));
  pins_before_function(function, row);
  if (row != NULL) ReleaseSysCache(row);
}

void kept_before_statement(const Node* statement, bool defines) {
  discards_sequences = false;
  if (!is_kept || IsA(statement, TransactionStmt)) return;
  const DiscardMode discards = IsA(statement, DiscardStmt) ? ((const DiscardStmt*)statement)->target : DISCARD_PLANS;
  discards_sequences = discards == DISCARD_SEQUENCES || discards == DISCARD_ALL;
  if (IsA(statement, PrepareStmt) || IsA(statement, DeallocateStmt) || discards == DISCARD_ALL) statements_may_differ = true;
  if (!IsA(statement, DeallocateStmt)) settings_may_differ = true;
  // A definition may leave traces that no reset removes, such as a temporary schema or a library.
  is_spent = is_spent || defines;
  pins_before_statement(statement, defines);
}

void kept_after_statement(bool defines) {
  if (discards_sequences) sequences_forget();
  discards_sequences = false;
  if (is_kept && defines) pins_after_statement();
}
