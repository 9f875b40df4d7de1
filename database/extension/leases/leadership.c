// Lets a client's statement begin only if no other primary had committed when it arrived.
//
// A primary that is cut off or frozen does not know that it was replaced. Its commits wait for the
// standbys, but all else would give old values. Each of these rules that out:
//
// 1. Its commits need no standby. Then no standby is promoted in its place.
// 2. Its own lease had not ended when the statement arrived: see own_lease.c.
// 3. etcd has its leader key at some moment after that: see leader_key.c. This keeps reads going
//    while the standbys are down or far behind, or the disk is slow. It is no lease, because a
//    failover deletes the key early.
#include <postgres.h>

#include <fluxpg/contract.h>
#include <unistd.h>

#include "access/xlog.h"
#include "libpq/protocol.h"
#include "miscadmin.h"
#include "replication/walsender.h"
#include "storage/ipc.h"
#include "storage/latch.h"
#include "utils/wait_event.h"

#include "database/extension/common/connection.h"
#include "database/extension/common/hooks.h"
#include "database/extension/common/standbys.h"
#include "database/extension/leases/former_primary.h"
#include "database/extension/leases/leader_key.h"
#include "database/extension/leases/leadership.h"
#include "database/extension/leases/leases.h"
#include "database/extension/leases/own_lease.h"

// Longer than an election of etcd. Patroni stops a primary that is cut off at about this time.
#define PATIENCE_SECONDS 10
#define ASK_AGAIN_AFTER (100 * MILLISECOND)

// ---- The evidence ----

static bool knows_without_etcd(int64 arrived) {
  return needs_no_standby() || arrived < own_lease_end(arrived);
}

// The open question to Patroni, which must also be closed after a cancel.
static pgsocket question = PGINVALID_SOCKET;

static void drop_question(void) {
  if (question != PGINVALID_SOCKET)
    close(question);
  question = PGINVALID_SOCKET;
}

// Sleeps until anything happens. True if that was Patroni's "yes".
static bool hears_of_leader_key(void) {
  const int on_answer = question == PGINVALID_SOCKET ? 0 : WL_SOCKET_READABLE;
  const int events =
      WaitLatchOrSocket(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH | on_answer,
                        question, ASK_AGAIN_AFTER / MILLISECOND, PG_WAIT_EXTENSION);
  ResetLatch(MyLatch);
  CHECK_FOR_INTERRUPTS();
  if ((events & WL_SOCKET_READABLE) == 0)
    return false;
  const bool has_key = has_leader_key(question);
  drop_question();
  return has_key;
}

// The standbys and etcd are asked at once, and the first answer counts.
static bool await_evidence(int64 arrived) {
  const int64 deadline = arrived + PATIENCE_SECONDS * (1000 * MILLISECOND);
  int64 next_question = arrived;
  for (;;) {
    ConditionVariablePrepareToSleep(own_lease_renewals());
    if (knows_without_etcd(arrived))
      return true;
    const int64 now = boot_time();
    if (question == PGINVALID_SOCKET && now >= next_question) {
      question = ask_for_leader_key();
      next_question = now + ASK_AGAIN_AFTER;
    }
    if (hears_of_leader_key())
      return true;
    // PostgreSQL holds interrupts while it sends an error, but its stop must not wait for that.
    if (now >= deadline || ProcDiePending)
      return false;
  }
}

// A session of a replaced primary is of no further use, so it ends as in any other failover.
static void require_evidence(int64 arrived) {
  volatile bool has_evidence = false;
  PG_TRY();
  { has_evidence = await_evidence(arrived); }
  PG_FINALLY();
  {
    ConditionVariableCancelSleep();
    drop_question();
  }
  PG_END_TRY();
  if (!has_evidence)
    ereport(FATAL, errcode(ERRCODE_CANNOT_CONNECT_NOW),
            errmsg("this server may have been replaced as the primary"),
            errdetail("Neither its standbys nor etcd have confirmed its role."),
            errhint("Connect again. fluxpgctl status shows which node is the primary."));
}

// ---- The check of each statement ----

// When the statement began that has passed last. All that it runs in turn needs no further check.
static TimestampTz checked_statement;

static void check_statement(void) {
  const TimestampTz statement = GetCurrentStatementStartTimestamp();
  if (statement == checked_statement || !IsNormalProcessingMode() || proc_exit_inprogress)
    return;
  if (!RecoveryInProgress()) {
    // The statement has arrived before, so this errs on the safe side.
    const int64 arrived = boot_time();
    if (!knows_without_etcd(arrived))
      require_evidence(arrived);
  }
  checked_statement = statement;
}

static void check_before_query(const PlannedStmt* plan) {
  check_statement();
}

static void check_before_function(Oid function) {
  check_statement();
}

// BEGIN, COMMIT and ROLLBACK show no data.
static void check_before_utility(Utility* utility) {
  if (!IsA(utility->statement, TransactionStmt))
    check_statement();
  run_utility(utility);
}

static const PQcommMethods* socket_below;

// No hook runs before a statement is analysed. But "relation does not exist" is an old value, too,
// if the next primary has made that table.
static bool may_tell_of_data(const char* error, size_t size) {
  const char severity[] = "\0VERROR";
  const char cancelled[] = "\0C57014";
  return IsTransactionState() && memmem(error, size, severity, sizeof(severity)) != NULL &&
         memmem(error, size, cancelled, sizeof(cancelled)) == NULL;
}

static int put_message(char type, const char* data, size_t size) {
  if (type == PqMsg_ErrorResponse && may_tell_of_data(data, size))
    check_statement();
  return socket_below->putmessage(type, data, size);
}

// ---- The start ----

// Patroni, fluxpgd, the tools and an operator inside the container come through the socket. They
// must be able to look at a primary that is cut off, and to stop it.
static bool is_of_cluster(const Port* port) {
  if (am_walsender || port->raddr.addr.ss_family == AF_UNIX)
    return true;
  if (strcmp(port->user_name, "rewind") == 0 || strcmp(port->user_name, "replicator") == 0)
    return true;
  const char* name = port->application_name != NULL ? port->application_name : "";
  const bool is_program =
      strcmp(name, FLUXPG_DAEMON_SESSION) == 0 || strstr(name, "Patroni") == name;
  return is_program && strcmp(port->user_name, "postgres") == 0;
}

void leadership_begin_session(const Port* port) {
  if (is_of_cluster(port))
    return;
  former_primary_begin_session(port);
  wrap_socket(&socket_below)->putmessage = put_message;
  add_hooks((Hooks){
      .before_query = check_before_query,
      .before_function = check_before_function,
      .around_utility = check_before_utility,
  });
}
