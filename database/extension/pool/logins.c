// Repeats PostgreSQL's checks of a login before each statement of a pool's client.
//
// On a plain server, an operator locks a role and then ends its sessions. A client of the pool may
// have no session at that moment, and later gets one that is already open. So nothing but a check
// of each statement keeps it out.
//
// To notice a new password, the client needs a mark of the one that it has proved. That is a digest
// of the role's secret. The session in which PgBouncer looks up the secret tells it the digest, and
// PgBouncer names it in each handover.
//
// A pool may have many more clients than a CONNECTION LIMIT allows. So its sessions count for such
// a limit only during a transaction, or while they are pinned.
#include <postgres.h>

#include "access/htup_details.h"
#include "catalog/pg_authid.h"
#include "catalog/pg_database.h"
#include "common/md5.h"
#include "libpq/pqformat.h"
#include "libpq/protocol.h"
#include "miscadmin.h"
#include "storage/latch.h"
#include "storage/proc.h"
#include "storage/procarray.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/guc.h"
#include "utils/memutils.h"
#include "utils/syscache.h"
#include "utils/timestamp.h"
#include "utils/wait_event.h"

#include "database/extension/common/hooks.h"
#include "database/extension/common/majors.h"
#include "database/extension/pool/logins.h"
#include "database/extension/pool/slots.h"
#include "database/messages.h"

#define LOOK_EVERY_MS 10
#define TURN_WITHIN_MS 10000

// ---- The digest ----

static char digest_of_client[DIGEST_SIZE];

void set_client_digest(const char* digest) {
  strlcpy(digest_of_client, digest, sizeof(digest_of_client));
}

const char* client_digest(void) {
  return digest_of_client;
}

// The query that looks up a secret sets this parameter. PostgreSQL itself would report only a value
// that differs from the last one.
static void tell_pool(const char* digest, void* unused) {
  if (digest == NULL || digest[0] == '\0')
    return;
  StringInfoData message;
  pq_beginmessage(&message, PqMsg_ParameterStatus);
  pq_sendstring(&message, PARAMETER_LOGIN);
  pq_sendstring(&message, digest);
  pq_endmessage(&message);
}

static bool is_short(char** digest, void** unused, GucSource source) {
  return *digest == NULL || strlen(*digest) < DIGEST_SIZE;
}

void logins_begin_other_session(void) {
  static char* unused_value;
  DefineCustomStringVariable(
      PARAMETER_LOGIN, "Tells with which password a client of the pool has logged in.", NULL,
      &unused_value, "", PGC_USERSET, GUC_NO_SHOW_ALL | GUC_NO_RESET_ALL | GUC_NOT_IN_SAMPLE,
      is_short, tell_pool, NULL);
}

// Remembers its last result, because each statement asks for it.
static bool digest_of_secret(const char* secret, char digest[DIGEST_SIZE]) {
  static char last_secret[256];
  static char last_digest[DIGEST_SIZE];
  if (last_secret[0] != '\0' && strcmp(secret, last_secret) == 0) {
    memcpy(digest, last_digest, DIGEST_SIZE);
    return true;
  }
  const char* error;
  if (!pg_md5_hash(secret, strlen(secret), digest, &error))
    return false;
  if (strlen(secret) < sizeof(last_secret)) {
    strlcpy(last_secret, secret, sizeof(last_secret));
    memcpy(last_digest, digest, DIGEST_SIZE);
  }
  return true;
}

static bool digest_of_row(HeapTuple role, char digest[DIGEST_SIZE]) {
  bool is_null;
  const Datum stored = SysCacheGetAttr(AUTHOID, role, Anum_pg_authid_rolpassword, &is_null);
  if (is_null)
    return false;
  char* secret = TextDatumGetCString(stored);
  const bool has_digest = digest_of_secret(secret, digest);
  pfree(secret);
  return has_digest;
}

bool digest_of_role(const char* role, char digest[DIGEST_SIZE]) {
  HeapTuple row = SearchSysCache1(AUTHNAME, CStringGetDatum(role));
  if (!HeapTupleIsValid(row))
    return false;
  const bool has_digest = digest_of_row(row, digest);
  ReleaseSysCache(row);
  return has_digest;
}

// ---- The check of each statement ----

// When the statement began that was checked last; 0 if this transaction has had none.
static TimestampTz checked_statement;

// A client that changes its own password or privileges must be able to commit that.
static bool is_own_change(HeapTuple row) {
  return TransactionIdIsCurrentTransactionId(HeapTupleHeaderGetXmin(row->t_data));
}

static bool has_expired(HeapTuple role) {
  bool is_null;
  const Datum until = SysCacheGetAttr(AUTHOID, role, Anum_pg_authid_rolvaliduntil, &is_null);
  return !is_null && DatumGetTimestampTz(until) < GetCurrentTimestamp();
}

static void check_role(HeapTuple row) {
  const FormData_pg_authid* role = (Form_pg_authid)GETSTRUCT(row);
  if (!role->rolcanlogin)
    ereport(FATAL, errcode(ERRCODE_INVALID_AUTHORIZATION_SPECIFICATION),
            errmsg("role \"%s\" is not permitted to log in", NameStr(role->rolname)));
  char digest[DIGEST_SIZE];
  const bool has_same_secret = digest_of_row(row, digest) && strcmp(digest, digest_of_client) == 0;
  if (has_expired(row) || !has_same_secret)
    ereport(FATAL, errcode(ERRCODE_INVALID_PASSWORD),
            errmsg("the password of role \"%s\" has changed or expired", NameStr(role->rolname)));
}

static void check_database(HeapTuple row, Oid role) {
  const FormData_pg_database* database = (Form_pg_database)GETSTRUCT(row);
  const char* name = NameStr(database->datname);
  if (!database->datallowconn)
    ereport(FATAL, errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
            errmsg("database \"%s\" is not currently accepting connections", name));
  if (object_aclcheck(DatabaseRelationId, MyDatabaseId, role, ACL_CONNECT) != ACLCHECK_OK)
    ereport(FATAL, errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
            errmsg("permission denied for database \"%s\"", name));
}

// PostgreSQL leaves background workers out of each CONNECTION LIMIT, and uses this mark for nothing
// else.
static void count_as_connection(bool counts) {
  mark_as_regular_session(counts);
  pg_memory_barrier();
}

static bool counts_as_pinned(void) {
  return own_slot()->pinned_by != 0;
}

void count_if_pinned(void) {
  count_as_connection(counts_as_pinned());
}

// A negative limit is none. Each session counts itself first, so two cannot both take the last
// place.
static void await_turn(Oid role, int role_limit, int database_limit) {
  for (int waited = 0;; waited += LOOK_EVERY_MS) {
    count_as_connection(true);
    const bool role_is_full = role_limit >= 0 && CountUserBackends(role) > role_limit;
    const bool database_is_full =
        database_limit >= 0 && CountDBConnections(MyDatabaseId) > database_limit;
    if (!role_is_full && !database_is_full)
      return;
    count_as_connection(false);

    const bool is_closed = role_limit == 0 || database_limit == 0;
    if (is_closed || waited >= TURN_WITHIN_MS)
      ereport(FATAL, errcode(ERRCODE_TOO_MANY_CONNECTIONS),
              errmsg("too many connections for this %s", role_is_full ? "role" : "database"));
    WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, LOOK_EVERY_MS,
              PG_WAIT_EXTENSION);
    ResetLatch(MyLatch);
    CHECK_FOR_INTERRUPTS();
  }
}

static bool has_limit;

bool has_connection_limit(void) {
  return has_limit;
}

void check_client(void) {
  if (checked_statement == GetCurrentStatementStartTimestamp())
    return;
  // The catalogs cannot be read while the session starts, or in a transaction that has failed.
  if (!IsNormalProcessingMode() || !IsTransactionState())
    return;

  const Oid role = GetAuthenticatedUserId();
  HeapTuple role_row = SearchSysCache1(AUTHOID, ObjectIdGetDatum(role));
  HeapTuple database_row = SearchSysCache1(DATABASEOID, ObjectIdGetDatum(MyDatabaseId));
  if (!HeapTupleIsValid(role_row) || !HeapTupleIsValid(database_row))
    ereport(FATAL, errcode(ERRCODE_INVALID_AUTHORIZATION_SPECIFICATION),
            errmsg("the role of this session was dropped"));
  if (!is_own_change(role_row))
    check_role(role_row);
  if (!is_own_change(database_row))
    check_database(database_row, role);
  const bool is_superuser = ((Form_pg_authid)GETSTRUCT(role_row))->rolsuper;
  const int role_limit = ((Form_pg_authid)GETSTRUCT(role_row))->rolconnlimit;
  const int database_limit = ((Form_pg_database)GETSTRUCT(database_row))->datconnlimit;
  ReleaseSysCache(database_row);
  ReleaseSysCache(role_row);

  has_limit = !is_superuser && (role_limit >= 0 || database_limit >= 0);
  own_slot()->active_role = role;
  const bool begins_transaction = checked_statement == 0;
  if (begins_transaction && !is_superuser && !counts_as_pinned())
    await_turn(role, role_limit, database_limit);
  checked_statement = GetCurrentStatementStartTimestamp();
}

static void check_before_query(const PlannedStmt* plan) {
  check_client();
}

static void check_before_function(Oid function) {
  check_client();
}

static void check_before_utility(Utility* utility) {
  check_client();
  run_utility(utility);
}

static void end_turn(XactEvent event, void* unused) {
  if (is_before_commit(event))
    return;
  checked_statement = 0;
  own_slot()->active_role = InvalidOid;
  count_if_pinned();
}

void logins_begin_pooled_session(void) {
  count_as_connection(false);
  RegisterXactCallback(end_turn, NULL);
  add_hooks((Hooks){
      .before_query = check_before_query,
      .before_function = check_before_function,
      .around_utility = check_before_utility,
  });
}

// ---- A role that is locked ----
//
// A running transaction of that role may never send another statement. So the session that locks
// the role, with or without a pool, ends it.

static List* locked_roles;  // by this transaction

static bool locks_role(const AlterRoleStmt* alter) {
  foreach_node (DefElem, option, alter->options) {
    if (strcmp(option->defname, "password") == 0)
      return true;
    if (strcmp(option->defname, "canlogin") == 0 && !boolVal(option->arg))
      return true;
  }
  return false;
}

static void note_locked_role(Utility* utility) {
  const AlterRoleStmt* alter = (const AlterRoleStmt*)utility->statement;
  if (!IsA(alter, AlterRoleStmt) || !locks_role(alter)) {
    run_utility(utility);
    return;
  }
  // The copy lasts, because ALTER ROLE does not end its transaction.
  const RoleSpec* name = copyObjectImpl(alter->role);
  run_utility(utility);
  const Oid role = get_rolespec_oid(name, false);
  const MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
  locked_roles = list_append_unique_oid(locked_roles, role);
  MemoryContextSwitchTo(before);
}

// This session is not among them: end_turn() has run before.
static void end_locked_transactions(XactEvent event, void* unused) {
  if (locked_roles == NIL || is_before_commit(event))
    return;
  Assert(own_slot()->active_role == InvalidOid);
  for (int i = 0; event == XACT_EVENT_COMMIT && i < MaxBackends; i++) {
    if (list_member_oid(locked_roles, slot_of(i)->active_role))
      terminate_slot(i);
  }
  locked_roles = NIL;
}

void logins_start_server(void) {
  RegisterXactCallback(end_locked_transactions, NULL);
  add_hooks((Hooks){.around_utility = note_locked_role});
}
