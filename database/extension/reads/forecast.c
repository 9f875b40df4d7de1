// Forecasts which round trips of a session would remain if its node ran a standby.
//
// The clients beside the primary send everything here, and those beside a standby only what that
// standby refuses. To compare the nodes, traffic.c needs the same measure for both. So this file
// applies the standby's rules, but refuses nothing. A transaction that has needed the primary stays
// there, so its further statements are not examined.
#include <postgres.h>

#include "database/extension/common/connection.h"
#include "database/extension/common/hooks.h"
#include "database/extension/leases/leases.h"
#include "database/extension/reads/forecast.h"
#include "database/extension/reads/functions.h"
#include "database/extension/reads/rules.h"
#include "database/extension/traffic.h"

// The transaction status of ReadyForQuery.
#define IDLE 'I'

static const PQcommMethods* socket_below;

// Of all that has run since the session was last idle.
static bool needs_primary;

// The snapshot of a block cannot move, and a standby runs nothing that is serializable.
static bool has_strict_isolation(void) {
  return IsolationIsSerializable() || (IsolationUsesXactSnapshot() && IsTransactionBlock());
}

static void before_query(const PlannedStmt* plan) {
  if (!needs_primary)
    needs_primary = has_strict_isolation() || why_not_plan(plan) != NULL;
}

static void before_function(Oid function) {
  if (!needs_primary)
    needs_primary = !may_run_on_standby(function);
}

static void around_utility(Utility* utility) {
  if (!needs_primary)
    needs_primary = why_not_utility(utility->statement) != NULL;
  run_utility(utility);
}

static int put_message(char type, const char* data, size_t size) {
  // What fails on a standby runs again at the primary.
  if (type == PqMsg_ErrorResponse)
    needs_primary = true;
  if (type != PqMsg_ReadyForQuery)
    return socket_below->putmessage(type, data, size);

  Assert(size == 1);
  const bool is_idle = data[0] == IDLE;
  if (!is_idle && has_strict_isolation())
    needs_primary = true;
  traffic_forecast(needs_primary);
  const int result = socket_below->putmessage(type, data, size);
  // Only now has session.c reviewed the pins, and finished its own work.
  if (is_idle)
    needs_primary = why_not_client() != NULL;
  return result;
}

void forecast_begin_session(void) {
  if (!gives_leases)
    return;
  // The session's own start is no work that a standby could take over.
  needs_primary = true;
  wrap_socket(&socket_below)->putmessage = put_message;
  add_hooks((Hooks){
      .before_query = before_query,
      .before_function = before_function,
      .around_utility = around_utility,
  });
}
