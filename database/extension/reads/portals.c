// Each statement of the extended protocol leaves its portal behind until the transaction ends. One
// with rows to come cannot move. But a finished one can only be described, or be run to no effect.
// So an empty portal with the same columns takes its place.
//
// The record has whether there is one (1), its command's tag, its columns, and for each column the
// format (2), the table (4) and the number there (2).
#include <postgres.h>

#include "libpq/pqformat.h"
#include "tcop/pquery.h"
#include "utils/fmgroids.h"

#include "database/extension/common/builtins.h"
#include "database/extension/common/connection.h"
#include "database/extension/pool/statement_entry.h"
#include "database/extension/reads/portals.h"

static bool is_finished(Portal portal) {
  const bool is_empty = portal->commandTag == CMDTAG_UNKNOWN;
  return is_empty || portal->status == PORTAL_DONE || (portal->tupDesc != NULL && portal->atEnd);
}

bool has_open_portal(void) {
  const List* names = texts_from_builtin(F_PG_CURSOR);
  foreach_ptr (char, name, names) {
    if (name[0] != '\0' || !is_finished(GetPortalByName(name)))
      return true;
  }
  return false;
}

void put_finished_portal(StringInfo record) {
  Portal portal = GetPortalByName("");
  pq_sendbyte(record, PortalIsValid(portal));
  if (!PortalIsValid(portal))
    return;
  put_text(record, GetCommandTagName(portal->commandTag));
  put_columns(record, portal->tupDesc);
  if (portal->tupDesc == NULL)
    return;
  // SHOW has none. Those that the client does not see come last.
  const List* targets = FetchPortalTargetList(portal);
  for (int i = 0; i < portal->tupDesc->natts; i++) {
    const TargetEntry* target = i < list_length(targets) ? list_nth(targets, i) : NULL;
    pq_sendint16(record, portal->formats[i]);
    pq_sendint32(record, target == NULL ? InvalidOid : target->resorigtbl);
    pq_sendint16(record, target == NULL ? 0 : target->resorigcol);
  }
}

// Describe looks for each column's table in the plan.
static PlannedStmt* take_origins(Portal portal, StringInfo record) {
  PlannedStmt* plan = makeNode(PlannedStmt);
  plan->commandType = CMD_SELECT;
  plan->canSetTag = true;
  plan->planTree = (Plan*)makeNode(Result);
  portal->formats = palloc(portal->tupDesc->natts * sizeof(int16));
  for (int i = 0; i < portal->tupDesc->natts; i++) {
    TargetEntry* target = makeNode(TargetEntry);
    portal->formats[i] = (int16)pq_getmsgint(record, 2);
    target->resorigtbl = pq_getmsgint(record, 4);
    target->resorigcol = (AttrNumber)pq_getmsgint(record, 2);
    plan->planTree->targetlist = lappend(plan->planTree->targetlist, target);
  }
  return plan;
}

void take_finished_portal(StringInfo record) {
  const bool has_portal = pq_getmsgbyte(record);
  if (!has_portal)
    return;
  Portal portal = CreatePortal("", false, false);
  const MemoryContext before = MemoryContextSwitchTo(portal->portalContext);
  PortalDefineQuery(portal, NULL, "", GetCommandTagEnum(pq_getmsgrawstring(record)), NIL, NULL);
  portal->tupDesc = take_columns(record);
  portal->status = PORTAL_DONE;
  if (portal->tupDesc != NULL) {
    portal->stmts = list_make1(take_origins(portal, record));
    portal->strategy = PORTAL_ONE_SELECT;
    portal->status = PORTAL_READY;
    PortalCreateHoldStore(portal);
  }
  MemoryContextSwitchTo(before);
  Assert(is_finished(portal));
}
