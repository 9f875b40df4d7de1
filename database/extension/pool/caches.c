// PostgreSQL keeps its copies of the catalogs up to date, so those equal a new session's. But some
// caches hold what a user's function meant at its first call: with that client's search_path and
// settings, and with the tables of that time.
//
// - PL/pgSQL keeps a compiled function, with the types of its variables, until it is replaced.
// - A plan has the results of immutable functions, and the bodies of inlined ones.
// - So have the checks of a domain, and the expressions of an index or a partition key.
//
// All of them are dropped when the session gets another client. A session that has met no such
// function pays nothing. docs/internals/postgres-internals.md lists the other caches.
#include <postgres.h>

#include "catalog/pg_language.h"
#include "plpgsql.h"
#include "utils/hsearch.h"
#include "utils/inval.h"
#include "utils/plancache.h"
#include "utils/relcache.h"
#include "utils/syscache.h"

#include "database/extension/common/hooks.h"
#include "database/extension/common/majors.h"
#include "database/extension/pool/caches.h"
#include "database/extension/pool/own_work.h"
#include "database/extension/pool/reports.h"

// Since the caches were last dropped.
static bool has_met_function;
static bool has_met_immutable;
static bool is_reported;

// Since the last report.
static bool has_discarded_plans;

// ---- PL/pgSQL ----

// Pointers to the functions that have run. PL/pgSQL never frees those, but only what they point to.
static HTAB* compiled;

static void note_compiled(PLpgSQL_execstate* state, PLpgSQL_function* function) {
  const bool is_do_block = !OidIsValid(function->fn_oid);
  if (is_do_block)
    return;
  hash_search(compiled, (const void*)&function, HASH_ENTER, NULL);
  has_met_function = true;
}

static PLpgSQL_plugin own_plugin = {.func_setup = note_compiled};
// PL/pgSQL has room for one plugin, which may be a debugger's.
static PLpgSQL_plugin** plugin;

static void outdate_compiled(void) {
  HASH_SEQ_STATUS all;
  hash_seq_init(&all, compiled);
  PLpgSQL_function** function;
  while ((function = (PLpgSQL_function**)hash_seq_search(&all)) != NULL) {
    mark_as_replaced(*function);
    hash_search(compiled, (const void*)function, HASH_REMOVE, NULL);
  }
}

// ---- All caches ----

// Functions in C are either known to keep nothing, or end the session: see reuse.c.
void caches_note_function(const FormData_pg_proc* function) {
  if (function->prolang == ClanguageId || function->prolang == INTERNALlanguageId)
    return;
  has_met_function = true;
  // PostgreSQL judges a function in SQL by its body, if it can inline that.
  if (function->provolatile == PROVOLATILE_IMMUTABLE || function->prolang == SQLlanguageId)
    has_met_immutable = true;
}

bool can_forget_caches(void) {
  return !has_met_function || *plugin == &own_plugin;
}

void forget_caches(void) {
  if (!has_met_function)
    return;
  outdate_compiled();
  ResetPlanCache();
  CallSyscacheCallbacks(CONSTROID, 0);
  // This takes longest, and only an immutable function can stand in an index or a partition key.
  if (has_met_immutable) {
    need_transaction();
    RelationCacheInvalidate(false);
    end_transaction();
  }
  has_met_function = !can_forget_caches();
  has_met_immutable = false;
  is_reported = false;
}

// ---- Reporting ----

static void note_discard(Utility* utility) {
  const DiscardStmt* discard = (const DiscardStmt*)utility->statement;
  const bool drops_plans = IsA(discard, DiscardStmt) &&
                           (discard->target == DISCARD_ALL || discard->target == DISCARD_PLANS);
  run_utility(utility);
  if (drops_plans)
    has_discarded_plans = true;
}

void caches_report(void) {
  if (has_met_function && !is_reported)
    report(REPORT_CACHES, "", NULL);
  is_reported = has_met_function;
  if (has_discarded_plans)
    report(REPORT_DISCARD, "", NULL);
  has_discarded_plans = false;
}

void caches_begin_session(void) {
  const HASHCTL sizes = {.keysize = sizeof(void*), .entrysize = sizeof(void*)};
  compiled = hash_create("fluxpg functions", 16, &sizes, HASH_ELEM | HASH_BLOBS);
  plugin = (PLpgSQL_plugin**)find_rendezvous_variable("PLpgSQL_plugin");
  if (*plugin == NULL)
    *plugin = &own_plugin;
  add_hooks((Hooks){.around_utility = note_discard});
}
