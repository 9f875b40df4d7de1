// Protects a database while it follows the source of its import through a subscription.
//
// Clients only read it, because the source's next change could collide with their own.
#include <postgres.h>

#include <fluxpg/contract.h>

#include "access/xact.h"
#include "miscadmin.h"
#include "utils/syscache.h"

#include "database/extension/common/hooks.h"
#include "database/extension/parts.h"

static void make_read_only(void) {
  if (MyProcPort == NULL || XactReadOnly || !IsTransactionState())
    return;
  if (!SearchSysCacheExists2(SUBSCRIPTIONNAME, ObjectIdGetDatum(MyDatabaseId),
                             CStringGetDatum(FLUXPG_IMPORT_SUBSCRIPTION)))
    return;
  // The superuser at the socket is fluxpg itself, or an operator who repeats a change of the
  // source's schema.
  const bool is_at_socket = MyProcPort->raddr.addr.ss_family == AF_UNIX;
  XactReadOnly = !(is_at_socket && superuser_arg(GetSessionUserId()));
}

static void before_query(const PlannedStmt* plan) {
  make_read_only();
}

static void before_function(Oid function) {
  make_read_only();
}

static void around_utility(Utility* utility) {
  if (!IsA(utility->statement, TransactionStmt) && !IsA(utility->statement, VariableSetStmt))
    make_read_only();
  run_utility(utility);
}

void importing_start_server(void) {
  add_hooks((Hooks){
      .before_query = before_query,
      .before_function = before_function,
      .around_utility = around_utility,
  });
}
