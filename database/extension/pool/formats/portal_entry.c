// The bytes are the portal's name, its command's tag, its options (4), its columns, and for each
// column the format (2), the table (4) and the number there (2).
#include <postgres.h>

#include "libpq/pqformat.h"
#include "miscadmin.h"
#include "tcop/pquery.h"

#include "database/extension/common/connection.h"
#include "database/extension/pool/formats/portal_entry.h"
#include "database/extension/pool/formats/statement_entry.h"

#define STORE_KB 4096

void put_portal(StringInfo entry, Portal portal) {
  put_text(entry, portal->name);
  put_text(entry, GetCommandTagName(portal->commandTag));
  pq_sendint32(entry, portal->cursorOptions);
  put_columns(entry, portal->tupDesc);
  if (portal->tupDesc == NULL)
    return;
  // SHOW has none. Those that the client does not see come last.
  const List* targets = FetchPortalTargetList(portal);
  for (int i = 0; i < portal->tupDesc->natts; i++) {
    const TargetEntry* target = i < list_length(targets) ? list_nth(targets, i) : NULL;
    pq_sendint16(entry, portal->formats == NULL ? 0 : portal->formats[i]);
    pq_sendint32(entry, target == NULL ? InvalidOid : target->resorigtbl);
    pq_sendint16(entry, target == NULL ? 0 : target->resorigcol);
  }
}

// Describe looks for each column's table in the plan.
static PlannedStmt* take_origins(Portal portal, StringInfo entry) {
  PlannedStmt* plan = makeNode(PlannedStmt);
  plan->commandType = CMD_SELECT;
  plan->canSetTag = true;
  plan->planTree = (Plan*)makeNode(Result);
  portal->formats = palloc(portal->tupDesc->natts * sizeof(int16));
  for (int i = 0; i < portal->tupDesc->natts; i++) {
    TargetEntry* target = makeNode(TargetEntry);
    portal->formats[i] = (int16)pq_getmsgint(entry, 2);
    target->resorigtbl = pq_getmsgint(entry, 4);
    target->resorigcol = (AttrNumber)pq_getmsgint(entry, 2);
    plan->planTree->targetlist = lappend(plan->planTree->targetlist, target);
  }
  return plan;
}

// An entry is small, and a temporary file could fail because of another client's settings.
static void make_store(Portal portal) {
  const int before = work_mem;
  work_mem = STORE_KB;
  PortalCreateHoldStore(portal);
  work_mem = before;
}

Portal take_portal(StringInfo entry) {
  Portal portal = CreatePortal(pq_getmsgrawstring(entry), false, false);
  const MemoryContext before = MemoryContextSwitchTo(portal->portalContext);
  PortalDefineQuery(portal, NULL, "", GetCommandTagEnum(pq_getmsgrawstring(entry)), NIL, NULL);
  portal->cursorOptions = (int)pq_getmsgint(entry, 4);
  portal->tupDesc = take_columns(entry);
  portal->status = PORTAL_DONE;
  if (portal->tupDesc != NULL) {
    portal->stmts = list_make1(take_origins(portal, entry));
    portal->strategy = PORTAL_ONE_SELECT;
    portal->status = PORTAL_READY;
    make_store(portal);
  }
  MemoryContextSwitchTo(before);
  return portal;
}
