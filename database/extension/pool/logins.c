// Repeats PostgreSQL's checks of a login before each statement of a pool's client, which gets a session that is already open.
//
// The setting fluxpg.login is a digest of the secret against which PgBouncer has checked that client. The look-up of the secret reports
// it. PgBouncer keeps it with the client, and names it in each handover. A pool of 0.3.0 sets it instead.
#include "pool.h"

#include <signal.h>

#include "access/htup_details.h"
#include "catalog/pg_authid.h"
#include "catalog/pg_database.h"
#include "common/md5.h"
#include "libpq/pqformat.h"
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

#define LOGIN "fluxpg.login"
#define LOOK_EVERY_MS 10
#define TURN_WITHIN_MS 10000

#if PG_VERSION_NUM < 160000
#define object_aclcheck(catalog, ...) pg_database_aclcheck(__VA_ARGS__)
#endif

static bool is_pooled;
static char* login;
static TimestampTz checked_statement;
static List* locked_roles;  // by this transaction

// PostgreSQL would report only a value that differs from the last one.
static void tell_pool(const char* digest, void* unused) {
  if (digest == NULL || digest[0] == '\0') return;
  StringInfoData message;
  pq_beginmessage(&message, 'S');  // ParameterStatus
  pq_sendstring(&message, LOGIN);
  pq_sendstring(&message, digest);
  pq_endmessage(&message);
}

// PgBouncer would not set a long value, so its client would pass with the digest of another one.
static bool is_short(char** digest, void** unused, GucSource source) { return *digest == NULL || strlen(*digest) < DIGEST_SIZE; }

// Keeps the last digest, because each statement asks for it.
static bool digest_of(HeapTuple role, char digest[DIGEST_SIZE]) {
  static char last_secret[256], last_digest[DIGEST_SIZE];
  bool missing;
  const char* error;
  const Datum stored = SysCacheGetAttr(AUTHOID, role, Anum_pg_authid_rolpassword, &missing);
  if (missing) return false;
  char* secret = TextDatumGetCString(stored);
  const bool is_known = last_secret[0] != '\0' && strcmp(secret, last_secret) == 0;
  if (!is_known) last_secret[0] = '\0';
  const bool made = is_known || pg_md5_hash(secret, strlen(secret), last_digest, &error);
  if (made && strlen(secret) < sizeof(last_secret)) strcpy(last_secret, secret);
  memcpy(digest, last_digest, DIGEST_SIZE);
  pfree(secret);
  return made;
}

// PostgreSQL leaves background workers out of each CONNECTION LIMIT, and uses this mark for nothing else.
static void count_as_connection(bool counts) {
#if PG_VERSION_NUM >= 180000
  MyProc->isRegularBackend = counts;
#else
  MyProc->isBackgroundWorker = !counts;
#endif
  pg_memory_barrier();
}

void logins_take_digest(const char* digest) {
  static char of_client[DIGEST_SIZE];
  strlcpy(login = of_client, digest, sizeof(of_client));
}

const char* logins_digest(void) { return login; }

bool logins_digest_of_role(const char* role, char digest[DIGEST_SIZE]) {
  const HeapTuple row = SearchSysCache1(AUTHNAME, CStringGetDatum(role));
  const bool has_secret = HeapTupleIsValid(row) && digest_of(row, digest);
  if (HeapTupleIsValid(row)) ReleaseSysCache(row);
  return has_secret;
}

void logins_begin_session(const char* role, bool pooled) {
  is_pooled = pooled;
  if (pooled) count_as_connection(false);
  if (is_kept) return logins_take_digest("");
  DefineCustomStringVariable(LOGIN, "Tells with which password a client of the pool has logged in.", NULL, &login, "", PGC_USERSET,
                             GUC_NO_SHOW_ALL | GUC_NO_RESET_ALL | GUC_NOT_IN_SAMPLE | (pooled ? GUC_REPORT : 0), is_short,
                             pooled ? NULL : tell_pool, NULL);
  char digest[DIGEST_SIZE];
  // Not as the default, so that no RESET leads a client to the present digest.
  if (pooled && logins_digest_of_role(role, digest)) SetConfigOption(LOGIN, digest, PGC_USERSET, PGC_S_SESSION);
}

// The role that the statement locks or gives a new password, or NULL. The copy lasts, because ALTER ROLE does not end its transaction.
RoleSpec* logins_copy_locked_role(const Node* statement) {
  if (!IsA(statement, AlterRoleStmt)) return NULL;
  const AlterRoleStmt* change = (const AlterRoleStmt*)statement;
  ListCell* each;
  foreach (each, change->options) {
    const DefElem* option = lfirst(each);
    if (strcmp(option->defname, "password") == 0 || (strcmp(option->defname, "canlogin") == 0 && !boolVal(option->arg)))
      return copyObjectImpl(change->role);
  }
  return NULL;
}

// A running transaction of that role may never send another statement, so it is ended when this one commits.
void logins_lock_role(const RoleSpec* name) {
  const Oid role = get_rolespec_oid(name, false);
  const MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
  locked_roles = list_append_unique_oid(locked_roles, role);
  MemoryContextSwitchTo(before);
}

void logins_follow_transaction(XactEvent event) {
  if (event == XACT_EVENT_PRE_COMMIT || event == XACT_EVENT_PRE_PREPARE) return;
  if (is_pooled) {
    checked_statement = 0;
    own_slot()->pooled_role = InvalidOid;
    count_as_connection(false);
  }
  for (int i = 0; locked_roles != NIL && event == XACT_EVENT_COMMIT && i < MaxBackends; ++i) {
    const int process = ProcGlobal->allProcs[i].pid;
    if (process > 0 && list_member_oid(locked_roles, shared->slots[i].pooled_role)) kill(process, SIGTERM);
  }
  locked_roles = NIL;
}

// A client that changes its own password or rights must be able to commit that.
static bool is_own_change(HeapTuple row) { return TransactionIdIsCurrentTransactionId(HeapTupleHeaderGetXmin(row->t_data)); }

static void check_role(HeapTuple row) {
  const Form_pg_authid role = (Form_pg_authid)GETSTRUCT(row);
  bool for_ever;
  char digest[DIGEST_SIZE];
  const Datum until = SysCacheGetAttr(AUTHOID, row, Anum_pg_authid_rolvaliduntil, &for_ever);
  if (!role->rolcanlogin)
    ereport(FATAL, errcode(ERRCODE_INVALID_AUTHORIZATION_SPECIFICATION),
            errmsg("role \"%s\" is not permitted to log in", NameStr(role->rolname)));
  if ((!for_ever && DatumGetTimestampTz(until) < GetCurrentTimestamp()) || !digest_of(row, digest) || strcmp(digest, login) != 0)
    ereport(FATAL, errcode(ERRCODE_INVALID_PASSWORD), errmsg("the password of role \"%s\" has changed or expired", NameStr(role->rolname)));
}

static void check_database(HeapTuple row, Oid role) {
  const Form_pg_database database = (Form_pg_database)GETSTRUCT(row);
  if (!database->datallowconn)
    ereport(FATAL, errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
            errmsg("database \"%s\" is not currently accepting connections", NameStr(database->datname)));
  if (object_aclcheck(DatabaseRelationId, MyDatabaseId, role, ACL_CONNECT) != ACLCHECK_OK)
    ereport(FATAL, errcode(ERRCODE_INSUFFICIENT_PRIVILEGE), errmsg("permission denied for database \"%s\"", NameStr(database->datname)));
}

// A pool's session counts for a CONNECTION LIMIT only during a transaction. A negative limit is none.
static void await_turn(Oid role, int role_limit, int database_limit) {
  for (int waited = 0;; waited += LOOK_EVERY_MS) {
    count_as_connection(true);
    const bool of_role = role_limit >= 0 && CountUserBackends(role) > role_limit;
    if (!of_role && (database_limit < 0 || CountDBConnections(MyDatabaseId) <= database_limit)) return;
    count_as_connection(false);
    if (role_limit == 0 || database_limit == 0 || waited >= TURN_WITHIN_MS)
      ereport(FATAL, errcode(ERRCODE_TOO_MANY_CONNECTIONS), errmsg("too many connections for this %s", of_role ? "role" : "database"));
    WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, LOOK_EVERY_MS, PG_WAIT_EXTENSION);
    ResetLatch(MyLatch);
    CHECK_FOR_INTERRUPTS();
  }
}

void check_pool_client(void) {
  if (!is_pooled || checked_statement == GetCurrentStatementStartTimestamp() || !IsNormalProcessingMode() || !IsTransactionState()) return;
  const Oid role = GetAuthenticatedUserId();
  const HeapTuple of_role = SearchSysCache1(AUTHOID, ObjectIdGetDatum(role));
  const HeapTuple of_database = SearchSysCache1(DATABASEOID, ObjectIdGetDatum(MyDatabaseId));
  if (!HeapTupleIsValid(of_role) || !HeapTupleIsValid(of_database))
    ereport(FATAL, errcode(ERRCODE_INVALID_AUTHORIZATION_SPECIFICATION), errmsg("the role of this session was dropped"));
  if (!is_own_change(of_role)) check_role(of_role);
  if (!is_own_change(of_database)) check_database(of_database, role);
  const bool has_turn = checked_statement != 0 || ((Form_pg_authid)GETSTRUCT(of_role))->rolsuper;
  const int role_limit = ((Form_pg_authid)GETSTRUCT(of_role))->rolconnlimit;
  const int database_limit = ((Form_pg_database)GETSTRUCT(of_database))->datconnlimit;
  ReleaseSysCache(of_database);
  ReleaseSysCache(of_role);
  own_slot()->pooled_role = role;
  if (!has_turn) await_turn(role, role_limit, database_limit);
  checked_statement = GetCurrentStatementStartTimestamp();
}
