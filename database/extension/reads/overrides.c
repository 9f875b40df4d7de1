// A few settings must have another value on the standby than the client has chosen, or would see on
// the primary. The client's value is what SHOW answers and what moves. The other one takes effect.
#include <postgres.h>

#include "jit/jit.h"
#include "storage/proc.h"
#include "tcop/tcopprot.h"
#include "utils/guc_tables.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "database/extension/common/hooks.h"
#include "database/extension/reads/overrides.h"
#include "database/extension/reads/refusals.h"

#define LOOK_FOR_ROUTER_MS 40

static void* find_setting(const char* name, enum config_type type) {
  struct config_generic* setting = find_option(name, false, false, ERROR);
  Assert(setting->vartype == type);
  return setting;
}

// ---- transaction_read_only ----

static enum {
  MODE_UNSEEN,  // this transaction has passed no hook yet, so it has not changed the default either
  MODE_READ_ONLY,
  MODE_READ_WRITE,
} mode;

// No hook runs at the start of a transaction.
static void note_default(void) {
  if (mode == MODE_UNSEEN)
    mode = DefaultXactReadOnly ? MODE_READ_ONLY : MODE_READ_WRITE;
}

bool would_be_read_only(void) {
  note_default();
  return mode == MODE_READ_ONLY;
}

static const char* show_mode(void) {
  return would_be_read_only() ? "on" : "off";
}

// The primary knows which later changes are allowed, and takes them back with a savepoint.
static bool take_mode(bool* is_read_only, void** unused, GucSource source) {
  if (source == PGC_S_SESSION) {
    if (*is_read_only != would_be_read_only() && (IsSubTransaction() || FirstSnapshotSet))
      refuse_for("setting: it changes the setting transaction_read_only");
    mode = *is_read_only ? MODE_READ_ONLY : MODE_READ_WRITE;
  }
  *is_read_only = true;
  return true;
}

static void before_function(Oid function) {
  note_default();
}

static void around_utility(Utility* utility) {
  note_default();
  run_utility(utility);
}

static void forget_mode(XactEvent event, void* unused) {
  if (!is_before_commit(event))
    mode = MODE_UNSEEN;
}

static void override_read_only(void) {
  struct config_bool* setting = find_setting("transaction_read_only", PGC_BOOL);
  setting->check_hook = take_mode;
  setting->show_hook = show_mode;
  RegisterXactCallback(forget_mode, NULL);
  add_hooks((Hooks){.before_function = before_function, .around_utility = around_utility});
}

// ---- Timeouts ----
//
// The primary runs a statement again that has timed out here, with all the time that the client
// allows. So a try gets only a share of that, by which the client's error comes later.

#define SHARES_OF_TIMEOUT 10
#define SHORTEST_TRY_MS 5

static int share_of(int timeout) {
  const int share = Max(timeout / SHARES_OF_TIMEOUT, SHORTEST_TRY_MS);
  return Min(timeout, share);
}

static void assign_statement_timeout(int timeout, void* unused) {
  StatementTimeout = share_of(timeout);
}

static void assign_lock_timeout(int timeout, void* unused) {
  LockTimeout = share_of(timeout);
}

static void override_timeout(const char* name, GucIntAssignHook assign) {
  struct config_int* setting = find_setting(name, PGC_INT);
  Assert(setting->assign_hook == NULL);
  int* of_client = MemoryContextAlloc(TopMemoryContext, sizeof(int));
  *of_client = *setting->variable;
  setting->variable = of_client;
  setting->assign_hook = assign;
  assign(*of_client, NULL);
}

// ---- The others ----

static const char* show_off(void) {
  return "off";
}

// Drivers leave a server that tells them at the login that it is a standby.
static void override_in_hot_standby(void) {
  struct config_bool* setting = find_setting("in_hot_standby", PGC_BOOL);
  setting->show_hook = show_off;
}

// Compiled code would not pass the hooks of this session.
static void override_jit(void) {
  static bool of_client;
  struct config_bool* setting = find_setting("jit", PGC_BOOL);
  of_client = jit_enabled;
  setting->variable = &of_client;
  jit_enabled = false;
}

// The router ends a slow read by closing the connection.
static void override_check_interval(void) {
  static int of_client;
  struct config_int* setting = find_setting("client_connection_check_interval", PGC_INT);
  of_client = client_connection_check_interval;
  setting->variable = &of_client;
  client_connection_check_interval = LOOK_FOR_ROUTER_MS;
}

void overrides_begin_session(void) {
  override_read_only();
  override_timeout("statement_timeout", assign_statement_timeout);
  override_timeout("lock_timeout", assign_lock_timeout);
  override_in_hot_standby();
  override_jit();
  override_check_interval();
}
