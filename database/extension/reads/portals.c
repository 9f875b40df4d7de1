// Each statement of the extended protocol leaves its portal behind until the transaction ends. One
// with rows to come cannot move. But a finished one can only be described, or be run to no effect.
// So an empty portal with the same columns takes its place.
#include <postgres.h>

#include "libpq/pqformat.h"
#include "nodes/parsenodes.h"

#include "database/extension/pool/cursors.h"
#include "database/extension/pool/formats/portal_entry.h"
#include "database/extension/reads/portals.h"

static bool is_finished(Portal portal) {
  const bool is_empty = portal->commandTag == CMDTAG_UNKNOWN;
  return is_empty || portal->status == PORTAL_DONE || (portal->tupDesc != NULL && portal->atEnd);
}

// The columns of a FETCH are those of its cursor.
static bool has_lost_cursor(Portal portal) {
  const PlannedStmt* plan = PortalGetPrimaryStmt(portal);
  const Node* statement = plan == NULL ? NULL : plan->utilityStmt;
  return statement != NULL && IsA(statement, FetchStmt) &&
         GetPortalByName(((const FetchStmt*)statement)->portalname) == NULL;
}

bool has_open_portal(void) {
  const List* portals = portals_outside_entry();
  foreach_ptr (PortalData, portal, portals) {
    if (portal->name[0] != '\0' || !is_finished(portal) || has_lost_cursor(portal))
      return true;
  }
  return false;
}

void put_finished_portal(StringInfo record) {
  Portal portal = GetPortalByName("");
  pq_sendbyte(record, PortalIsValid(portal));
  if (PortalIsValid(portal))
    put_portal(record, portal);
}

void take_finished_portal(StringInfo record) {
  const bool has_portal = pq_getmsgbyte(record);
  if (has_portal)
    take_portal(record);
}
