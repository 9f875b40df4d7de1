// Takes a session's settings back to the server's own, and applies those of a login. RESET ALL would keep the last login's.
#include "pool.h"

#include "access/table.h"
#include "catalog/pg_db_role_setting.h"
#include "libpq/pqformat.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "storage/buf_internals.h"
#include "tcop/tcopprot.h"
#include "utils/memutils.h"
#include "utils/plancache.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#define HIDDEN '\1'      // the first letter of a name that nothing finds
#define MOST_HIDDEN 200  // each one costs memory for as long as the session lasts

typedef struct {
  const char *name, *text;
  GucSource source;
} Default;

static MemoryContext memory;
static List* defaults;  // those that are not built in
static TimestampTz defaults_read_at;
static int hidden;

bool is_of_client(GucSource source) { return source >= PGC_S_GLOBAL && source != PGC_S_OVERRIDE; }

// The settings of a transaction, and those of the module, stay.
bool can_move(const Setting* setting) {
  const bool is_ours = (setting->flags & GUC_CUSTOM_PLACEHOLDER) == 0 && strncmp(setting->name, "fluxpg.", strlen("fluxpg.")) == 0;
  return (setting->flags & GUC_NO_RESET) == 0 && setting->name[0] != HIDDEN && !is_ours;
}

// Such a name answers with an empty text after its first use, and with NULL or an error before.
bool is_name_of_client(const Setting* setting) {
  return (setting->flags & GUC_CUSTOM_PLACEHOLDER) != 0 && setting->reset_source == PGC_S_DEFAULT;
}

bool has_hidden_too_many(void) { return hidden > MOST_HIDDEN; }

#define VALUE(kind) (of_reset ? ((struct kind*)setting)->reset_val : *((struct kind*)setting)->variable)

// SHOW would round numbers.
const char* text_of(Setting* setting, bool of_reset) {
  switch (setting->vartype) {
    case PGC_BOOL:
      return VALUE(config_bool) ? "on" : "off";
    case PGC_INT:
      return psprintf("%d", VALUE(config_int));
    case PGC_REAL:
      return psprintf("%.17g", VALUE(config_real));
    case PGC_ENUM:
      return config_enum_lookup_by_value((struct config_enum*)setting, VALUE(config_enum));
    default:
      return pstrdup(VALUE(config_string) == NULL ? "" : VALUE(config_string));
  }
}

void note_defaults(void) {
  if (memory == NULL) memory = AllocSetContextCreate(TopMemoryContext, "fluxpg defaults", ALLOCSET_SMALL_SIZES);
  MemoryContextReset(memory);
  const MemoryContext before = MemoryContextSwitchTo(memory);
  defaults = NIL;
  int count;
  Setting** all = get_guc_variables(&count);
  for (int i = 0; i < count; ++i) {
    if (all[i]->context < PGC_SU_BACKEND || all[i]->reset_source == PGC_S_DEFAULT || all[i]->reset_source >= PGC_S_GLOBAL) continue;
    Default* known = palloc(sizeof(Default));
    *known = (Default){pstrdup(all[i]->name), text_of(all[i], true), all[i]->reset_source};
    defaults = lappend(defaults, known);
  }
  defaults_read_at = PgReloadTime;
  MemoryContextSwitchTo(before);
}

static Default default_of(const char* name) {
  Default found = {name, NULL, PGC_S_DEFAULT};
  ListCell* each;
  foreach (each, defaults) {
    if (strcmp(((const Default*)lfirst(each))->name, name) == 0) found = *(const Default*)lfirst(each);
  }
  // The session had no database yet when the defaults were noted.
  const bool is_of_database = strcmp(name, "client_encoding") == 0 && found.source <= PGC_S_DYNAMIC_DEFAULT;
  return is_of_database ? (Default){name, GetDatabaseEncodingName(), PGC_S_DYNAMIC_DEFAULT} : found;
}

static void undo(Setting* setting) {
  if (is_of_client(setting->reset_source)) {
    const Default own = default_of(setting->name);
    setting->reset_source = PGC_S_DEFAULT;
    set_config_option(own.name, own.text, PGC_SU_BACKEND, own.source, GUC_ACTION_SET, true, ERROR, false);
  }
  if (is_of_client(setting->source))
    set_config_option(setting->name, NULL, PGC_SU_BACKEND, PGC_S_SESSION, GUC_ACTION_SET, true, ERROR, false);
  guc_free(setting->last_reported);
  setting->last_reported = NULL;
}

static bool is_among(const List* names, const char* name) {
  ListCell* each;
  foreach (each, names) {
    if (strcmp(lfirst(each), name) == 0) return true;
  }
  return false;
}

// PostgreSQL cannot remove a placeholder, so one that the next client does not have gets another name.
void return_to_defaults(const List* next_names) {
  int count;
  Setting** all = get_guc_variables(&count);
  for (int i = 0; i < count; ++i) {
    if (can_move(all[i])) undo(all[i]);
  }
  if (defaults_read_at != PgReloadTime) {  // a reload has passed over the settings of a login
    ProcessConfigFile(PGC_SIGHUP);
    note_defaults();
  }
  for (int i = 0; i < count; ++i) {
    if (!can_move(all[i]) || !is_name_of_client(all[i]) || is_among(next_names, all[i]->name)) continue;
    ((char*)all[i]->name)[0] = HIDDEN;
    ++hidden;
  }
  ResetPlanCache();  // an analysed statement has read its constants in the last client's time zone
  settings_may_differ = true;
}

static bool is_setting(const char* name) {
  return strcmp(name, "user") != 0 && strcmp(name, "database") != 0 && strcmp(name, "options") != 0 && strcmp(name, "replication") != 0 &&
         strncmp(name, "_pq_.", strlen("_pq_.")) != 0;
}

static void apply_options(const char* options, GucContext context) {
  char** words = palloc0((2 + strlen(options)) * sizeof(char*));
  int count = 0;
  words[count++] = "postgres";
  pg_split_opts(words, &count, options);
  process_postgres_switches(count, words, context, NULL);
}

static void apply_defaults_of_role(void) {
  const Relation table = table_open(DbRoleSettingRelationId, AccessShareLock);
  const Snapshot snapshot = RegisterSnapshot(GetCatalogSnapshot(DbRoleSettingRelationId));
  ApplySetting(snapshot, MyDatabaseId, GetAuthenticatedUserId(), table, PGC_S_DATABASE_USER);
  ApplySetting(snapshot, InvalidOid, GetAuthenticatedUserId(), table, PGC_S_USER);
  ApplySetting(snapshot, MyDatabaseId, InvalidOid, table, PGC_S_DATABASE);
  ApplySetting(snapshot, InvalidOid, InvalidOid, table, PGC_S_GLOBAL);
  UnregisterSnapshot(snapshot);
  table_close(table, AccessShareLock);
}

// `startup` has the names and values of the client's startup packet. As in PostgreSQL, they win over its options.
void apply_login(StringInfo startup) {
  SetConfigOption("session_authorization", MyProcPort->user_name, PGC_BACKEND, PGC_S_OVERRIDE);  // is it still a superuser?
  const GucContext context = superuser() ? PGC_SU_BACKEND : PGC_BACKEND;
  for (int pass = 0; pass < 2; ++pass) {
    for (startup->cursor = 0; startup->cursor < startup->len && startup->data[startup->cursor] != '\0';) {
      const char* name = pq_getmsgrawstring(startup);
      const char* value = pq_getmsgrawstring(startup);
      if (pass == 0 && strcmp(name, "options") == 0) apply_options(value, context);
      if (pass == 1 && is_setting(name)) SetConfigOption(name, value, context, PGC_S_CLIENT);
    }
  }
  apply_defaults_of_role();
  process_session_preload_libraries();
}
