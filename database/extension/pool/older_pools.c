// Serves pools that share their sessions after each transaction: those of 0.3.0, and ours while such a node runs.
//
// It reports a list of settings to PgBouncer, which keeps them with the client, and sets them in each session that the client gets.
#include "pool.h"

#include "utils/builtins.h"
#include "utils/memutils.h"
#include "utils/varlena.h"

// PgBouncer would pin a client to the value of default_transaction_read_only that it saw last, but a full disk switches that for all
// sessions, and back. So it gets a setting of ours, which says "default" unless the client has chosen.
#define READ_ONLY "fluxpg.read_only"

// The same as kTrackedSettings in supervisor/daemon/proxy/older_pools.cpp, less those that PostgreSQL reports anyway.
static const char* const kReported[] = {"bytea_output",
                                        "check_function_bodies",
                                        "client_min_messages",
                                        "default_transaction_deferrable",
                                        "default_transaction_isolation",
                                        "extra_float_digits",
                                        "idle_in_transaction_session_timeout",
                                        "idle_session_timeout",
                                        "lock_timeout",
                                        "role",
                                        "row_security",
                                        "search_path",
                                        "statement_timeout",
                                        "synchronous_commit",
                                        "transaction_timeout",
                                        "work_mem",
                                        "xmloption"};

static struct config_string* search_path;
static struct config_bool* read_only;
static struct config_generic* told_read_only;
static char* wanted_read_only;

// NULL if this version of PostgreSQL does not have it.
static struct config_generic* setting(const char* name) {
#if PG_VERSION_NUM < 160000
  for (int i = 0; i < GetNumConfigOptions(); ++i) {
    if (strcmp(get_guc_variables()[i]->name, name) == 0) return get_guc_variables()[i];
  }
  return NULL;
#else
  return find_option(name, false, true, ERROR);
#endif
}

// PgBouncer compares values without regard to case, so capital letters are written as numbers.
static void append_schema(StringInfo path, const char* name) {
  if (strpbrk(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == NULL) {
    appendStringInfoString(path, quote_identifier(name));
    return;
  }
  appendStringInfoString(path, "U&\"");
  for (const char* c = name; *c != '\0'; ++c) {
    if ((*c >= 'A' && *c <= 'Z') || *c == '"' || *c == '\\') {
      appendStringInfo(path, "\\%04X", *c);
    } else {
      appendStringInfoChar(path, *c);
    }
  }
  appendStringInfoChar(path, '"');
}

// PgBouncer puts this value into its SET as it is, but set_config() also accepts paths that are no valid SQL, such as an empty one.
static const char* show_search_path(void) {
  static MemoryContext memory;
  if (IsTransactionState()) return *search_path->variable;  // the client asks
  if (memory == NULL) memory = AllocSetContextCreate(TopMemoryContext, "fluxpg search_path", ALLOCSET_SMALL_SIZES);
  MemoryContextReset(memory);
  const MemoryContext before = MemoryContextSwitchTo(memory);
  StringInfo path = makeStringInfo();
  List* schemas = NIL;
  ListCell* each;
  SplitIdentifierString(pstrdup(*search_path->variable), ',', &schemas);
  foreach (each, schemas) {
    const char* name = lfirst(each);
    if (name[0] == '\0') continue;
    if (path->len > 0) appendStringInfoString(path, ", ");
    append_schema(path, name);
  }
  MemoryContextSwitchTo(before);
  return path->len > 0 ? path->data : "\"\"";
}

static const char* show_read_only(void) { return read_only->gen.source != PGC_S_SESSION ? "default" : *read_only->variable ? "on" : "off"; }

void settings_begin_pooled_session(void) {
  for (size_t i = 0; i < lengthof(kReported); ++i) {
    struct config_generic* known = setting(kReported[i]);
    if (known != NULL) known->flags |= GUC_REPORT;
  }
  search_path = (struct config_string*)setting("search_path");
  search_path->show_hook = show_search_path;
  read_only = (struct config_bool*)setting("default_transaction_read_only");
  DefineCustomStringVariable(READ_ONLY, "Whether a client of the pool has set default_transaction_read_only.", NULL, &wanted_read_only,
                             "default", PGC_USERSET, GUC_NO_SHOW_ALL | GUC_NOT_IN_SAMPLE | GUC_REPORT, NULL, NULL, show_read_only);
  told_read_only = setting(READ_ONLY);
}

// PostgreSQL looks for something to report only among the settings that were set.
void settings_follow_transaction(XactEvent event) {
  if (event != XACT_EVENT_PRE_COMMIT || told_read_only == NULL || told_read_only->last_reported == NULL) return;
  if (strcmp(told_read_only->last_reported, show_read_only()) != 0) SetConfigOption(READ_ONLY, "default", PGC_USERSET, PGC_S_SESSION);
}

bool settings_sets_read_only(const Node* statement) {
  if (told_read_only == NULL || !IsA(statement, VariableSetStmt)) return false;
  const char* name = ((const VariableSetStmt*)statement)->name;
  return name != NULL && strcmp(name, READ_ONLY) == 0;
}

void settings_apply_read_only(void) {
  SetConfigOption(read_only->gen.name, strcmp(wanted_read_only, "default") == 0 ? NULL : wanted_read_only, PGC_USERSET, PGC_S_SESSION);
}
