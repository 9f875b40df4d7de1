// Sits on the connection of a pool's session: reads handovers, and adds reports to the answers.
//
// PostgreSQL has no hook between two transactions. But it sends each message through one function,
// which a module may wrap. This file acts on three of them:
//
// - EmptyQueryResponse, if the query announces a handover. The module then reads that message.
// - ParseComplete, if the Parse announces a delivery of prepared statements.
// - ReadyForQuery outside a transaction. The module first reports what the client has changed. On
//   the standby, it also does so within a transaction.
//
// No client waits for the answers to the pool's own requests, so they are left out.
#include <postgres.h>

#include <fluxpg/contract.h>

#include "access/xact.h"
#include "commands/event_trigger.h"
#include "libpq/pqformat.h"
#include "replication/walsender.h"
#include "storage/pmsignal.h"
#include "tcop/tcopprot.h"
#include "utils/memutils.h"

#include "database/extension/commits.h"
#include "database/extension/common/connection.h"
#include "database/extension/parts.h"
#include "database/extension/pool/caches.h"
#include "database/extension/pool/cursors.h"
#include "database/extension/pool/defaults.h"
#include "database/extension/pool/deliveries.h"
#include "database/extension/pool/free_sessions.h"
#include "database/extension/pool/handover.h"
#include "database/extension/pool/libraries.h"
#include "database/extension/pool/logins.h"
#include "database/extension/pool/own_work.h"
#include "database/extension/pool/pins.h"
#include "database/extension/pool/reports.h"
#include "database/extension/pool/reuse.h"
#include "database/extension/pool/sequences.h"
#include "database/extension/pool/settings.h"
#include "database/extension/pool/slots.h"
#include "database/extension/pool/statements.h"
#include "database/extension/pool/volatile_data.h"
#include "database/extension/reads/catch_up.h"
#include "database/extension/reads/forecast.h"
#include "database/extension/reads/grants.h"
#include "database/extension/reads/primary.h"
#include "database/extension/reads/read_tables.h"
#include "database/extension/reads/refusals.h"
#include "database/extension/reads/settings_digest.h"
#include "database/extension/reads/standby.h"
#include "database/extension/reads/tickets.h"

// The transaction status of ReadyForQuery.
#define IDLE 'I'
#define IN_TRANSACTION 'T'

typedef enum {
  SESSION_DIRECT,  // of a client without a pool
  SESSION_POOLED,  // of a pool, at the primary
  SESSION_ROUTED,  // the same, by way of the router of local reads
  SESSION_LOCAL,   // of the router, at its standby
  SESSION_LOOKUP,  // the same, but it only looks up secrets for the pool
} SessionKind;

static SessionKind kind;
static const PQcommMethods* socket_below;

// False until the session has first been ready.
static bool has_started;
static bool had_event_triggers;

// The number of requests that get no answer.
static int muted;
// The router may hold the first unit of a client that has moved back until it has a verdict.
static bool has_just_moved;

// ---- Handovers ----

static bool is_allowed(HandoverKind handover) {
  const bool is_on_standby = kind == SESSION_LOCAL || kind == SESSION_LOOKUP;
  if (is_on_standby || handover == HANDOVER_READ)
    return is_on_standby && handover == HANDOVER_READ;
  return handover == HANDOVER_AWAIT || !is_pinned();
}

// A client can send the announcing query. But PgBouncer passes on no handover of a client, so the
// next message is then of another type.
static void take_handover(const void* unused) {
  StringInfoData message;
  initStringInfo(&message);
  pq_startmsgread();
  const bool is_handover =
      pq_getbyte() == MESSAGE_HANDOVER && pq_getmessage(&message, PQ_LARGE_MESSAGE_LIMIT) == 0;
  const HandoverKind handover = is_handover ? pq_getmsgbyte(&message) : 0;
  if (!is_handover || !is_allowed(handover))
    ereport(FATAL, errcode(ERRCODE_PROTOCOL_VIOLATION),
            errmsg("only the pool can hand a session over"));

  muted = (int)pq_getmsgint(&message, 4);
  switch (handover) {
    case HANDOVER_READ:
      if (kind == SESSION_LOOKUP)
        standby_take_lookup(&message);
      else
        standby_take_read(&message);
      break;
    case HANDOVER_AWAIT:
    case HANDOVER_CATCH_UP:
      take_catch_up(handover, &message);
      break;
    default:
      take_pool_handover(handover, &message);
      has_just_moved = true;
  }
}

static bool announces_handover(void) {
  return debug_query_string != NULL && strcmp(debug_query_string, HANDOVER_QUERY) == 0 &&
         !IsTransactionOrTransactionBlock();
}

// ---- Reports ----

static const char* present_status(void) {
  if (is_pinned())
    return STATUS_PINNED;
  if (has_hidden_too_many())
    return STATUS_WORN;
  if (is_spent())
    return STATUS_SPENT;
  return is_aged() ? STATUS_AGED : STATUS_CLEAN;
}

static void report_state(const void* unused) {
  if (!has_started) {
    has_started = true;
    event_triggers = had_event_triggers;
    mark_session_free(true);
    report(REPORT_TAKES_PARTIAL, "", NULL);
  }
  if (kind == SESSION_LOCAL) {
    if (muted == 0) {
      standby_report_state();
      standby_report_verdict();
    }
    return;
  }
  if (has_client()) {
    const bool has_settings = settings_report();
    statements_report();
    const bool has_sequences = sequences_report();
    volatile_data_report();
    cursors_report();
    caches_report();
    if (!has_settings)
      pins_review(UNREPORTED_TOO_LARGE);
    else
      pins_review(has_sequences ? UNREPORTED_NOTHING : UNREPORTED_FOR_NOW);
    count_if_pinned();
  }
  report_status(present_status());
  if (kind == SESSION_ROUTED && has_client() && (muted == 0 || has_just_moved))
    primary_report();
  has_just_moved = false;
}

// ---- PostgreSQL's messages ----

// Returns true if the client gets this ReadyForQuery.
static bool before_ready(char status) {
  if (kind == SESSION_LOCAL && status != IDLE && muted == 0) {
    run_or_end_session(standby_leave_transaction, NULL);
    status = IDLE;
  }
  if (status == IDLE && !is_silent())
    between_transactions(report_state);
  if (status == IN_TRANSACTION && kind == SESSION_ROUTED)
    primary_report_statement();
  if (muted == 0)
    return true;
  muted--;
  return false;
}

static bool is_fatal(const char* error, size_t size) {
  const char severity[] = "\0VFATAL";
  return memmem(error, size, severity, sizeof(severity)) != NULL;
}

// The client outlasts a server that stops. For any other reason, it ends with its session.
static void before_fatal_error(void) {
  if (has_started && (!has_client() || server_is_stopping()))
    report_end();
  muted = 0;
}

// The last words of the session are then only a warning, from a signal handler.
static bool has_crashed(void) {
  return GetQuitSignalReason() != PMQUIT_NOT_SENT;
}

// True from the Parse that announces it until its own answer.
static bool parses_again;

static bool is_parsed_again(void) {
  if (kind == SESSION_POOLED)
    return false;
  const bool was_announced = parses_again;
  parses_again = strcmp(debug_query_string, PARSED_AGAIN) == 0;
  return was_announced || parses_again;
}

// Does what must come before the message. Returns true if it is to be sent.
static bool before_message(char type, const char* data, size_t size) {
  switch (type) {
    case PqMsg_EmptyQueryResponse:
      if (!announces_handover())
        break;
      between_transactions(take_handover);
      return false;
    case PqMsg_ReadyForQuery:
      Assert(size == 1);
      parses_again = false;
      return before_ready(data[0]);
    case PqMsg_ParseComplete:
      if (is_parsed_again())
        return false;
      break;
    case PqMsg_NotificationResponse:
    case PqMsg_ParameterStatus:
      // The client needs these also during a handover.
      return (has_client() && !is_silent()) || muted == 0;
    case PqMsg_NoticeResponse:
      if (has_crashed())
        report_end();
      // The client has had those of its statement before.
      if (parses_again)
        return false;
      break;
    case PqMsg_ErrorResponse:
      if (is_fatal(data, size))
        before_fatal_error();
      break;
    default:
      break;
  }
  return muted == 0;
}

static int put_message(char type, const char* data, size_t size) {
  if (type == PqMsg_ParseComplete && announces_delivery()) {
    statements_take_delivery();
    return 0;
  }
  if (type == PqMsg_ErrorResponse && !is_fatal(data, size))
    explain_overtaking(&data, &size);
  reports_follow_message(type);
  settings_follow_message(type);
  statements_follow_message(type);
  refusals_follow_message(type, muted > 0);
  if (!before_message(type, data, size)) {
    if (type == PqMsg_ReadyForQuery)
      catch_up_after_ready(false);
    return 0;
  }
  // The end of a transaction has just had its report, with a verdict that must stay the last.
  const bool ends_transaction = type == PqMsg_ReadyForQuery && data[0] == IDLE;
  if (kind == SESSION_ROUTED && has_client() && !ends_transaction && !has_crashed())
    primary_report_position(type);
  const int result = socket_below->putmessage(type, data, size);
  if (ends_transaction)
    pins_enforce_limit();
  if (type == PqMsg_ReadyForQuery)
    catch_up_after_ready(ends_transaction);
  return result;
}

// Such a session has no client, and so no state.
static int put_message_of_lookup(char type, const char* data, size_t size) {
  if (type == PqMsg_EmptyQueryResponse && announces_handover()) {
    between_transactions(take_handover);
    return 0;
  }
  if (type == PqMsg_ReadyForQuery && muted > 0) {
    muted--;
    return 0;
  }
  if (type == PqMsg_ReadyForQuery)
    standby_report_verdict();
  return socket_below->putmessage(type, data, size);
}

// ---- The start ----

static SessionKind kind_of_session(Port* port) {
  if (admit_with_ticket(port))
    return SESSION_LOCAL;
  if (strcmp(port->user_name, POOL_ROLE) == 0)
    return take_startup_parameter(port, STARTUP_KEEP) != NULL ? SESSION_LOOKUP : SESSION_DIRECT;
  if (!is_from_pool(port) || am_walsender)
    return SESSION_DIRECT;
  const char* keep = take_startup_parameter(port, STARTUP_KEEP);
  if (keep == NULL)
    ereport(FATAL, errcode(ERRCODE_PROTOCOL_VIOLATION),
            errmsg("the login of a pool lacks the parameter " STARTUP_KEEP));
  return strcmp(keep, KEEP_ROUTED) == 0 ? SESSION_ROUTED : SESSION_POOLED;
}

// The hooks of a later part run first.
static void begin_pooled_session(void) {
  wrap_socket(&socket_below)->putmessage = put_message;
  reports_begin_session(socket_below);
  if (kind == SESSION_LOCAL)
    note_digest_of_defaults();
  // Login triggers are for the session's clients, and not for its own start.
  had_event_triggers = event_triggers;
  event_triggers = false;

  slots_begin_session();
  libraries_begin_session();
  volatile_data_begin_session();
  sequences_begin_session();
  pins_begin_session();
  caches_begin_session();
  reuse_begin_session();
  statements_begin_session();
  settings_begin_session();
  logins_begin_pooled_session();
  if (kind == SESSION_LOCAL)
    standby_begin_session();
  else
    forecast_begin_session();
  if (kind == SESSION_ROUTED)
    read_tables_begin_session();
}

void session_begin(Port* port) {
  define_server_setting();
  kind = kind_of_session(port);
  switch (kind) {
    case SESSION_DIRECT:
      logins_begin_other_session();
      grants_begin_session(port);
      break;
    case SESSION_LOOKUP:
      logins_begin_other_session();
      wrap_socket(&socket_below)->putmessage = put_message_of_lookup;
      reports_begin_session(socket_below);
      break;
    default:
      begin_pooled_session();
  }
}
