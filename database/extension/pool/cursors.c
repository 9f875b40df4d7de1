// Django fills each list of choices in a form from a cursor WITH HOLD, so a standby must be able to
// declare one. When its transaction has committed, such a cursor is only a list of rows and a
// position. Both are entries of the client's state, so they move as a setting does, and pin nobody.
// A cursor that the primary has declared stays there.
//
// KEY_CURSORS has a seal, because made-up rows could crash the server. Before it, each cursor has:
//
//   its portal: see portal_entry.c
//   the text of its DECLARE, and when that ran (8)
//   its rows as PostgreSQL stores them, each with its size (4), up to the size 0
//
// A FETCH changes only KEY_CURSOR_POSITIONS. There each cursor has its name, the number of rows
// that it has passed (8), and whether it is at the start (1), is at the end (1), and has failed
// (1).
#include <postgres.h>

#include "access/htup_details.h"
#include "catalog/pg_type.h"
#include "executor/tuptable.h"
#include "libpq/pqformat.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "database/extension/common/builtins.h"
#include "database/extension/common/connection.h"
#include "database/extension/pool/cursors.h"
#include "database/extension/pool/formats/portal_entry.h"
#include "database/extension/pool/formats/seal.h"
#include "database/extension/pool/own_work.h"
#include "database/extension/pool/reports.h"

#define LARGEST_ENTRY (256 * 1024)

typedef struct {
  char name[NAMEDATALEN];
  TimestampTz declared_at;  // tells it from a later one with the same name
  int size;
  char part[FLEXIBLE_ARRAY_MEMBER];  // of the entry
} Cursor;

static List* cursors;
static bool are_reported = true;
static StringInfoData positions;  // as the pool has them

// NULL if the client has closed it.
static Portal portal_of(const Cursor* cursor) {
  Portal portal = GetPortalByName(cursor->name);
  return PortalIsValid(portal) && portal->creation_time == cursor->declared_at ? portal : NULL;
}

static bool is_in_entry(Portal portal) {
  foreach_ptr (Cursor, cursor, cursors) {
    if (PortalIsValid(portal) && portal_of(cursor) == portal)
      return true;
  }
  return false;
}

List* portals_outside_entry(void) {
  List* portals = NIL;
  const List* names = texts_from_builtin(F_PG_CURSOR);
  foreach_ptr (char, name, names) {
    Portal portal = GetPortalByName(name);
    if (!is_in_entry(portal))
      portals = lappend(portals, portal);
  }
  return portals;
}

static void remember(Portal portal, const char* part, int size) {
  const MemoryContext before = MemoryContextSwitchTo(TopMemoryContext);
  Cursor* cursor = palloc(sizeof(Cursor) + size);
  strlcpy(cursor->name, portal->name, sizeof(cursor->name));
  cursor->declared_at = portal->creation_time;
  cursor->size = size;
  memcpy(cursor->part, part, size);
  cursors = lappend(cursors, cursor);
  MemoryContextSwitchTo(before);
}

static void note_positions(const StringInfoData* entry) {
  if (positions.data == NULL) {
    const MemoryContext before = MemoryContextSwitchTo(TopMemoryContext);
    initStringInfo(&positions);
    MemoryContextSwitchTo(before);
  }
  resetStringInfo(&positions);
  if (entry != NULL)
    appendBinaryStringInfo(&positions, entry->data, entry->len);
}

// ---- New cursors ----

// The type of an anonymous record has a number that only this session knows.
static bool has_lasting_types(TupleDesc columns) {
  for (int i = 0; i < columns->natts; i++) {
    if (get_typtype(TupleDescAttr(columns, i)->atttypid) == TYPTYPE_PSEUDO)
      return false;
  }
  return true;
}

// Returns false if the part would grow beyond `room`.
static bool put_rows(StringInfo part, Portal portal, int64 room) {
  TupleTableSlot* slot = MakeSingleTupleTableSlot(portal->tupDesc, &TTSOpsMinimalTuple);
  bool fits = part->len <= room;
  while (fits && tuplestore_gettupleslot(portal->holdStore, true, false, slot)) {
    bool is_copy;
    const MinimalTupleData* row = ExecFetchSlotMinimalTuple(slot, &is_copy);
    fits = part->len + (int64)row->t_len <= room;
    if (fits) {
      pq_sendint32(part, row->t_len);
      appendBinaryStringInfo(part, row, (int)row->t_len);
    }
  }
  pq_sendint32(part, 0);
  ExecDropSingleTupleTableSlot(slot);
  tuplestore_rescan(portal->holdStore);
  return fits;
}

static bool adopt(Portal portal) {
  // PostgreSQL may not have stored the rows that were fetched before the commit.
  const bool has_all_rows = portal->status == PORTAL_READY && portal->atStart;
  if (!has_all_rows || !has_lasting_types(portal->tupDesc))
    return false;
  Assert(portal->holdStore != NULL);
  int64 room = LARGEST_ENTRY;
  foreach_ptr (Cursor, cursor, cursors)
    room -= cursor->size;
  StringInfo part = makeStringInfo();
  put_portal(part, portal);
  put_text(part, portal->sourceText);
  pq_sendint64(part, portal->creation_time);
  if (!put_rows(part, portal, room))
    return false;
  remember(portal, part->data, part->len);
  are_reported = false;
  return true;
}

bool cursors_adopt(void) {
  need_transaction();
  bool has_all = true;
  const List* portals = portals_outside_entry();
  foreach_ptr (PortalData, portal, portals) {
    if (adopt(portal))
      continue;
    PortalDrop(portal, false);
    has_all = false;
  }
  return has_all;
}

// ---- Reporting ----

static void report_rows(void) {
  StringInfo entry = makeStringInfo();
  foreach_ptr (Cursor, cursor, cursors)
    appendBinaryStringInfo(entry, cursor->part, cursor->size);
  append_seal(SEAL_OF_CURSORS, entry);
  report_entry(KEY_CURSORS, cursors == NIL ? NULL : entry);
  are_reported = true;
}

static void report_positions(void) {
  StringInfo entry = makeStringInfo();
  foreach_ptr (Cursor, cursor, cursors) {
    Portal portal = portal_of(cursor);
    put_text(entry, cursor->name);
    pq_sendint64(entry, portal->portalPos);
    pq_sendbyte(entry, portal->atStart);
    pq_sendbyte(entry, portal->atEnd);
    pq_sendbyte(entry, portal->status == PORTAL_FAILED);
  }
  if (entry->len == positions.len && memcmp(entry->data, positions.data, entry->len) == 0)
    return;
  note_positions(entry);
  report_entry(KEY_CURSOR_POSITIONS, cursors == NIL ? NULL : entry);
}

void cursors_report(void) {
  if (cursors == NIL)
    return;
  foreach_ptr (Cursor, cursor, cursors) {
    if (portal_of(cursor) != NULL)
      continue;
    cursors = foreach_delete_current(cursors, cursor);
    pfree(cursor);
    are_reported = false;
  }
  if (!are_reported)
    report_rows();
  report_positions();
}

// ---- Restoring ----

// The two entries may come in either order, so this follows each.
static void apply_positions(void) {
  for (positions.cursor = 0; positions.cursor < positions.len;) {
    Portal portal = GetPortalByName(pq_getmsgrawstring(&positions));
    const int64 passed = pq_getmsgint64(&positions);
    const bool is_at_start = pq_getmsgbyte(&positions);
    const bool is_at_end = pq_getmsgbyte(&positions);
    const bool has_failed = pq_getmsgbyte(&positions);
    if (!is_in_entry(portal))
      continue;
    portal->status = has_failed ? PORTAL_FAILED : PORTAL_READY;
    portal->portalPos = passed;
    portal->atStart = is_at_start;
    portal->atEnd = is_at_end;
    tuplestore_rescan(portal->holdStore);
    // A store knows that it is at its end only after a read beyond the last row.
    tuplestore_skiptuples(portal->holdStore, is_at_end ? passed + 1 : passed, true);
  }
}

static void take_rows(StringInfo entry, Portal portal) {
  TupleTableSlot* slot = MakeSingleTupleTableSlot(portal->tupDesc, &TTSOpsMinimalTuple);
  int size;
  while ((size = (int)pq_getmsgint(entry, 4)) != 0) {
    MinimalTuple row = palloc(size);
    pq_copymsgbytes(entry, (char*)row, size);
    tuplestore_puttupleslot(portal->holdStore, ExecStoreMinimalTuple(row, slot, true));
  }
  ExecDropSingleTupleTableSlot(slot);
}

static void take_cursor(StringInfo entry) {
  const int begin = entry->cursor;
  Portal portal = take_portal(entry);
  portal->sourceText = MemoryContextStrdup(portal->portalContext, pq_getmsgrawstring(entry));
  portal->creation_time = pq_getmsgint64(entry);
  take_rows(entry, portal);
  // By these, PostgreSQL knows a cursor that has outlasted its transaction.
  portal->resowner = NULL;
  portal->createSubid = InvalidSubTransactionId;
  portal->activeSubid = InvalidSubTransactionId;
  portal->createLevel = 0;
  remember(portal, entry->data + begin, entry->cursor - begin);
}

void cursors_restore(StringInfo entry) {
  foreach_ptr (Cursor, cursor, cursors) {
    if (portal_of(cursor) != NULL)
      PortalDrop(portal_of(cursor), false);
  }
  list_free_deep(cursors);
  cursors = NIL;
  if (entry == NULL)
    return;
  remove_seal(SEAL_OF_CURSORS, entry);
  need_transaction();
  while (entry->cursor < entry->len)
    take_cursor(entry);
  apply_positions();
}

void cursors_restore_positions(StringInfo entry) {
  note_positions(entry);
  apply_positions();
}
