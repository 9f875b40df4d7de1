// Tells fluxpgd which sessions have a cursor WITH HOLD, because a move of the primary would end it.
//
// PostgreSQL shows a session only its own cursors. So each one notes its process id in shared
// memory while it has any. An id may stay after its session has ended, and the reader leaves out
// those that pg_stat_activity lacks.
#include <postgres.h>

#include "miscadmin.h"
#include "utils/guc.h"
#include "utils/memutils.h"
#include "utils/portal.h"

#include "database/extension/common/hooks.h"
#include "database/extension/common/shared_memory.h"
#include "database/extension/parts.h"

// In shared memory: a process id or 0 for each of MaxBackends processes.
static volatile int* holders;

// Of the cursors that this session has declared so, and that may still be open.
static List* names;

static void note_holder(void) {
  holders[own_process_index()] = names == NIL ? 0 : MyProcPid;
}

static void forget_closed(void) {
  foreach_ptr (char, name, names) {
    if (GetPortalByName(name) == NULL) {
      names = foreach_delete_current(names, name);
      pfree(name);
    }
  }
}

static const char* held_cursor_of(const Node* statement) {
  if (!IsA(statement, DeclareCursorStmt))
    return NULL;
  const DeclareCursorStmt* declaration = (const DeclareCursorStmt*)statement;
  return (declaration->options & CURSOR_OPT_HOLD) != 0 ? declaration->portalname : NULL;
}

static void around_utility(Utility* utility) {
  const char* name = held_cursor_of(utility->statement);
  if (name != NULL) {
    forget_closed();
    const MemoryContext before = MemoryContextSwitchTo(TopMemoryContext);
    names = lappend(names, pstrdup(name));
    MemoryContextSwitchTo(before);
    note_holder();
  }
  run_utility(utility);
}

// A cursor that an abort or the protocol has closed is noticed at the next commit.
static void follow_transaction(XactEvent event, void* unused) {
  if (event != XACT_EVENT_COMMIT || names == NIL)
    return;
  forget_closed();
  note_holder();
}

static const char* show_holders(void) {
  StringInfo text = makeStringInfo();
  for (int i = 0; i < MaxBackends; i++) {
    const int holder = holders[i];
    if (holder != 0)
      appendStringInfo(text, "%s%d", text->len == 0 ? "" : ",", holder);
  }
  return text->data;
}

void held_cursors_start_server(void) {
  holders = map_shared(sizeof(int) * MaxBackends);
  RegisterXactCallback(follow_transaction, NULL);
  add_hooks((Hooks){.around_utility = around_utility});
}

void held_cursors_begin_session(const Port* port) {
  note_holder();
  if (port->raddr.addr.ss_family != AF_UNIX)
    return;
  static char* unused_value;
  DefineCustomStringVariable("fluxpg.held_cursors", "The sessions that have a cursor WITH HOLD.",
                             NULL, &unused_value, "", PGC_INTERNAL,
                             GUC_NO_SHOW_ALL | GUC_NOT_IN_SAMPLE | GUC_SUPERUSER_ONLY, NULL, NULL,
                             show_holders);
}
