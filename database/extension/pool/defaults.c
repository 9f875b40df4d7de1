// Makes a session's settings those of a new one.
//
// RESET ALL is not enough. It returns to the values of the session's login, and the next client has
// another. So the module notes the server's own values when the session starts, and puts them back
// as the values of RESET, too.
//
// A name that a client has made up, such as app.tenant, answers with an empty text after its first
// use, and with NULL or an error before. PostgreSQL cannot remove such a placeholder. So one that
// the next client does not have is hidden: it gets a name that no look-up finds.
#include <postgres.h>

#include "access/table.h"
#include "access/xact.h"
#include "catalog/pg_db_role_setting.h"
#include "libpq/libpq-be.h"
#include "libpq/pqformat.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "tcop/tcopprot.h"
#include "utils/memutils.h"
#include "utils/plancache.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "database/extension/pool/defaults.h"

#define HIDDEN '\1'      // the first letter of a hidden name
#define MOST_HIDDEN 200  // each one costs memory for as long as the session lasts

typedef union config_var_val Value;

typedef struct {
  const char* name;
  const char* text;  // NULL: the value that is built in
  GucSource source;
} Default;

static MemoryContext memory;
static List* defaults;  // only those that are not built in
static TimestampTz defaults_read_at;
static int hidden_count;

static bool starts_with(const char* text, const char* prefix) {
  return strncmp(text, prefix, strlen(prefix)) == 0;
}

bool is_placeholder(const Setting* setting) {
  return (setting->flags & GUC_CUSTOM_PLACEHOLDER) != 0;
}

bool is_of_client(GucSource source) {
  return source >= PGC_S_GLOBAL && source != PGC_S_OVERRIDE;
}

bool can_move(const Setting* setting) {
  const bool is_of_transaction = (setting->flags & GUC_NO_RESET) != 0;
  const bool is_of_module = !is_placeholder(setting) && starts_with(setting->name, "fluxpg.");
  return !is_of_transaction && !is_of_module && setting->name[0] != HIDDEN;
}

bool is_name_of_client(const Setting* setting) {
  return is_placeholder(setting) && setting->reset_source == PGC_S_DEFAULT;
}

bool has_hidden_too_many(void) {
  return hidden_count > MOST_HIDDEN;
}

static Value value_in(const Setting* setting, bool of_reset) {
  switch (setting->vartype) {
    case PGC_BOOL: {
      const struct config_bool* typed = (const struct config_bool*)setting;
      return (Value){.boolval = of_reset ? typed->reset_val : *typed->variable};
    }
    case PGC_INT: {
      const struct config_int* typed = (const struct config_int*)setting;
      return (Value){.intval = of_reset ? typed->reset_val : *typed->variable};
    }
    case PGC_REAL: {
      const struct config_real* typed = (const struct config_real*)setting;
      return (Value){.realval = of_reset ? typed->reset_val : *typed->variable};
    }
    case PGC_ENUM: {
      const struct config_enum* typed = (const struct config_enum*)setting;
      return (Value){.enumval = of_reset ? typed->reset_val : *typed->variable};
    }
    case PGC_STRING: {
      const struct config_string* typed = (const struct config_string*)setting;
      return (Value){.stringval = of_reset ? typed->reset_val : *typed->variable};
    }
  }
  pg_unreachable();
}

// SHOW would round numbers.
static const char* text_of(Setting* setting, Value value) {
  switch (setting->vartype) {
    case PGC_BOOL:
      return value.boolval ? "on" : "off";
    case PGC_INT:
      return psprintf("%d", value.intval);
    case PGC_REAL:
      return psprintf("%.17g", value.realval);
    case PGC_ENUM:
      return config_enum_lookup_by_value((struct config_enum*)setting, value.enumval);
    case PGC_STRING:
      return pstrdup(value.stringval == NULL ? "" : value.stringval);
  }
  pg_unreachable();
}

const char* value_of_setting(Setting* setting) {
  return text_of(setting, value_in(setting, false));
}

const char* reset_value_of_setting(Setting* setting) {
  return text_of(setting, value_in(setting, true));
}

const char* masked_value_of_setting(Setting* setting) {
  Assert(setting->stack != NULL && setting->stack->state == GUC_SET_LOCAL);
  return text_of(setting, setting->stack->masked.val);
}

// No value means RESET.
void reset_setting(const char* name, GucAction action) {
  set_config_option(name, NULL, PGC_SU_BACKEND, PGC_S_SESSION, action, true, ERROR, false);
}

// ---- Back to the defaults ----

void note_defaults(void) {
  if (memory == NULL)
    memory = AllocSetContextCreate(TopMemoryContext, "fluxpg defaults", ALLOCSET_SMALL_SIZES);
  MemoryContextReset(memory);
  const MemoryContext before = MemoryContextSwitchTo(memory);
  defaults = NIL;
  int count;
  Setting** all = get_guc_variables(&count);
  for (int i = 0; i < count; i++) {
    const GucSource source = all[i]->reset_source;
    const bool client_may_set = all[i]->context >= PGC_SU_BACKEND;
    const bool is_of_server = source > PGC_S_DEFAULT && source < PGC_S_GLOBAL;
    if (!client_may_set || !is_of_server)
      continue;
    Default* known = palloc(sizeof(Default));
    *known = (Default){pstrdup(all[i]->name), reset_value_of_setting(all[i]), source};
    defaults = lappend(defaults, known);
  }
  defaults_read_at = PgReloadTime;
  MemoryContextSwitchTo(before);
}

static Default default_of(const char* name) {
  Default found = {name, NULL, PGC_S_DEFAULT};
  foreach_ptr (Default, known, defaults) {
    if (strcmp(known->name, name) == 0)
      found = *known;
  }
  // The session had no database yet when the defaults were noted.
  if (strcmp(name, "client_encoding") == 0 && found.source <= PGC_S_DYNAMIC_DEFAULT)
    return (Default){name, GetDatabaseEncodingName(), PGC_S_DYNAMIC_DEFAULT};
  return found;
}

static void undo(Setting* setting) {
  if (is_of_client(setting->reset_source)) {
    const Default own = default_of(setting->name);
    // PostgreSQL takes no value for RESET from a weaker source than the present one.
    setting->reset_source = PGC_S_DEFAULT;
    set_config_option(own.name, own.text, PGC_SU_BACKEND, own.source, GUC_ACTION_SET, true, ERROR,
                      false);
  }
  if (is_of_client(setting->source))
    reset_setting(setting->name, GUC_ACTION_SET);
  // The next client has not been told any value.
  guc_free(setting->last_reported);
  setting->last_reported = NULL;
}

bool is_among(const List* names, const char* name) {
  foreach_ptr (char, each, names) {
    if (strcmp(each, name) == 0)
      return true;
  }
  return false;
}

static void hide(Setting* setting) {
  // Only a placeholder has a name that was allocated for it.
  Assert(is_placeholder(setting));
  ((char*)setting->name)[0] = HIDDEN;
  hidden_count++;
}

void return_to_defaults(const List* next_names) {
  Assert(!IsTransactionBlock());
  int count;
  Setting** all = get_guc_variables(&count);
  for (int i = 0; i < count; i++) {
    if (can_move(all[i]))
      undo(all[i]);
  }
  // A reload has passed over the settings that a login had set.
  if (defaults_read_at != PgReloadTime) {
    ProcessConfigFile(PGC_SIGHUP);
    note_defaults();
  }
  for (int i = 0; i < count; i++) {
    if (can_move(all[i]) && is_name_of_client(all[i]) && !is_among(next_names, all[i]->name))
      hide(all[i]);
  }
  // An analysed statement has read its constants in the last client's time zone.
  ResetPlanCache();
}

// ---- A login ----

static bool is_setting(const char* name) {
  const char* others[] = {"user", "database", "options", "replication"};
  for (size_t i = 0; i < lengthof(others); i++) {
    if (strcmp(name, others[i]) == 0)
      return false;
  }
  return !starts_with(name, "_pq_.");
}

// Reads the next name and value of a startup packet. Returns false at its end.
static bool next_parameter(StringInfo startup, const char** name, const char** value) {
  if (startup->cursor >= startup->len || startup->data[startup->cursor] == '\0')
    return false;
  *name = pq_getmsgrawstring(startup);
  *value = pq_getmsgrawstring(startup);
  return true;
}

static void apply_options(const char* options, GucContext context) {
  char** words = palloc0((2 + strlen(options)) * sizeof(char*));
  int count = 0;
  words[count++] = "postgres";
  pg_split_opts(words, &count, options);
  process_postgres_switches(count, words, context, NULL);
}

static void apply_defaults_of_role(void) {
  const Oid role = GetAuthenticatedUserId();
  Relation table = table_open(DbRoleSettingRelationId, AccessShareLock);
  Snapshot snapshot = RegisterSnapshot(GetCatalogSnapshot(DbRoleSettingRelationId));
  ApplySetting(snapshot, MyDatabaseId, role, table, PGC_S_DATABASE_USER);
  ApplySetting(snapshot, InvalidOid, role, table, PGC_S_USER);
  ApplySetting(snapshot, MyDatabaseId, InvalidOid, table, PGC_S_DATABASE);
  ApplySetting(snapshot, InvalidOid, InvalidOid, table, PGC_S_GLOBAL);
  UnregisterSnapshot(snapshot);
  table_close(table, AccessShareLock);
}

void look_up_own_role(void) {
  Assert(IsTransactionState());
  SetConfigOption("session_authorization", MyProcPort->user_name, PGC_BACKEND, PGC_S_OVERRIDE);
}

// The steps and their order are those of InitPostgres().
void apply_login(StringInfo startup) {
  look_up_own_role();
  const GucContext context = superuser() ? PGC_SU_BACKEND : PGC_BACKEND;

  // The other parameters win over the options.
  const char* name;
  const char* value;
  startup->cursor = 0;
  while (next_parameter(startup, &name, &value)) {
    if (strcmp(name, "options") == 0)
      apply_options(value, context);
  }
  startup->cursor = 0;
  while (next_parameter(startup, &name, &value)) {
    if (is_setting(name))
      SetConfigOption(name, value, context, PGC_S_CLIENT);
  }
  apply_defaults_of_role();
  process_session_preload_libraries();
}
