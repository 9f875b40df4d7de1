// Moves a client's settings.
//
// A setting has up to two values of the client: that of its login or role, to which RESET returns,
// and that of SET. Each keeps its origin, so that the next session checks it as the first one did.
// The entry also has the value that the client has been told, because the next server may have
// another default.
//
// The entry is a list of settings as setting_entry.c writes them, and a seal.
//
// An extension's settings exist only once its library is loaded. So the list also names those
// libraries. Each has the form of a setting without values. So have the ids of the client's roles,
// because another role can get the name of one.
//
// Comparing all settings takes longer than a short query. So that is only done after a statement or
// a function that can change one.
#include <postgres.h>

#include <unistd.h>

#include "access/htup_details.h"
#include "access/transam.h"
#include "catalog/pg_language.h"
#include "catalog/pg_proc.h"
#include "libpq/pqformat.h"
#include "miscadmin.h"
#include "utils/fmgroids.h"
#include "utils/memutils.h"
#include "utils/syscache.h"

#include "database/extension/common/hooks.h"
#include "database/extension/pool/defaults.h"
#include "database/extension/pool/entries.h"
#include "database/extension/pool/formats/seal.h"
#include "database/extension/pool/formats/setting_entry.h"
#include "database/extension/pool/libraries.h"
#include "database/extension/pool/own_work.h"
#include "database/extension/pool/reports.h"
#include "database/extension/pool/settings.h"

// The whole entry travels with each change and each move.
#define LARGEST_ENTRY (64 * 1024)
// The path follows. No setting can have a blank in its name.
#define LIBRARY "library "
#define ROLES "roles "

// The order in which settings are restored.
typedef enum {
  // Outside a transaction, PostgreSQL does not ask whether a tablespace or the like still exists.
  TURN_WITHOUT_CATALOGS,
  TURN_WITH_CATALOGS,
  // session_authorization resets the role.
  TURN_OF_ROLE,
} Turn;

static uint64 version;
static uint64 compared_version;
static bool is_too_large;
static StringInfoData reported;  // what the pool has, without the seal

// ---- When a setting may change ----

uint64 settings_version(void) {
  return version + libraries_version();
}

void settings_note_change(void) {
  version++;
}

void settings_follow_message(char type) {
  if (type == PqMsg_ParameterStatus)
    version++;
}

// The statements of functions in SQL and PL/pgSQL pass the hooks themselves.
static bool may_change_settings(Oid function) {
  if (function < FirstNormalObjectId)
    return function == F_SET_CONFIG;
  HeapTuple row = SearchSysCache1(PROCOID, ObjectIdGetDatum(function));
  if (!HeapTupleIsValid(row))
    return false;
  const bool is_in_c = ((Form_pg_proc)GETSTRUCT(row))->prolang == ClanguageId;
  // The clause SET leaves a placeholder behind.
  const bool has_set_clause = !heap_attisnull(row, Anum_pg_proc_proconfig, NULL);
  ReleaseSysCache(row);
  return is_in_c || has_set_clause;
}

static void before_function(Oid function) {
  if (may_change_settings(function))
    version++;
}

static void around_utility(Utility* utility) {
  if (!IsA(utility->statement, TransactionStmt) && !IsA(utility->statement, DeallocateStmt))
    version++;
  run_utility(utility);
}

void settings_begin_session(void) {
  const MemoryContext before = MemoryContextSwitchTo(TopMemoryContext);
  initStringInfo(&reported);
  MemoryContextSwitchTo(before);
  note_defaults();
  add_hooks((Hooks){.before_function = before_function, .around_utility = around_utility});
}

static void note_reported(const char* state, int size) {
  resetStringInfo(&reported);
  appendBinaryStringInfo(&reported, state, size);
}

// ---- Reporting ----

static void put_setting(StringInfo state, Setting* setting) {
  const bool is_of_login = is_of_client(setting->reset_source);
  const bool is_of_session = setting->source == PGC_S_SESSION;
  const bool was_told = setting->last_reported != NULL;
  const bool concerns_client =
      is_of_login || is_of_session || was_told || is_name_of_client(setting);
  if (!concerns_client || !can_move(setting))
    return;

  Carried carried = {
      .name = (char*)setting->name,
      .is_placeholder = (setting->flags & GUC_CUSTOM_PLACEHOLDER) != 0,
      .told = setting->last_reported,
  };
  if (is_of_login)
    carried.of_login = (Layer){reset_value_of_setting(setting), setting->reset_source,
                               setting->reset_scontext, setting->reset_srole};
  if (is_of_session)
    carried.of_session =
        (Layer){value_of_setting(setting), setting->source, setting->scontext, setting->srole};
  put_carried(state, &carried);
}

static char* present_roles(void) {
  return psprintf(ROLES "%u %u", GetSessionUserId(), GetCurrentRoleId());
}

// PostgreSQL sorts the settings by name, so equal settings give equal entries.
static StringInfo make_entry(void) {
  StringInfo state = makeStringInfo();
  const List* libraries = libraries_with_settings();
  foreach_ptr (char, path, libraries)
    put_carried(state, &(Carried){.name = psprintf(LIBRARY "%s", path)});
  put_carried(state, &(Carried){.name = present_roles()});
  int count;
  Setting** all = get_guc_variables(&count);
  for (int i = 0; i < count; i++)
    put_setting(state, all[i]);
  return state;
}

static void report_if_new(StringInfo state) {
  if (state->len == reported.len && memcmp(state->data, reported.data, state->len) == 0)
    return;
  note_reported(state->data, state->len);
  append_seal(SEAL_OF_SETTINGS, state);
  report_entry(KEY_SETTINGS, state);
}

bool settings_report(void) {
  if (compared_version != settings_version()) {
    compared_version = settings_version();
    StringInfo state = make_entry();
    is_too_large = state->len > LARGEST_ENTRY;
    if (!is_too_large)
      report_if_new(state);
  }
  return !is_too_large;
}

// ---- Restoring ----

// Another node's image may lack the library. Its settings are then placeholders.
static void load_library(const char* path) {
  if (access(path, R_OK) != 0)
    return;
  const List* loaded = own_libraries();
  foreach_ptr (char, each, loaded) {
    if (strcmp(each, path) == 0)
      return;
  }
  // A library may read the catalogs when it starts.
  need_transaction();
  load_file(path, false);
}

static Turn turn_of(const Carried* carried) {
  if (strcmp(carried->name, "role") == 0)
    return TURN_OF_ROLE;
  if (strcmp(carried->name, "session_authorization") == 0 ||
      strcmp(carried->name, "client_encoding") == 0)
    return TURN_WITH_CATALOGS;
  const Setting* setting = find_option(carried->name, false, true, ERROR);
  const bool needs_privilege = setting != NULL && setting->context != PGC_USERSET;
  return needs_privilege ? TURN_WITH_CATALOGS : TURN_WITHOUT_CATALOGS;
}

static void apply_layer(const char* name, Layer layer, int error_level) {
  if (layer.text != NULL)
    set_config_option_ext(name, layer.text, layer.context, layer.source, layer.role, GUC_ACTION_SET,
                          true, error_level, false);
}

static void apply(const Carried* carried, Turn turn) {
  const bool has_value = carried->of_login.text != NULL || carried->of_session.text != NULL;
  if (has_value && turn != TURN_WITHOUT_CATALOGS)
    need_transaction();

  // A library that is loaded here may refuse what was a placeholder there. PostgreSQL then drops
  // such a value, too.
  const int error_level = carried->is_placeholder ? LOG_SERVER_ONLY : ERROR;
  if (carried->is_placeholder)
    find_option(carried->name, true, true, error_level);
  apply_layer(carried->name, carried->of_login, error_level);
  apply_layer(carried->name, carried->of_session, error_level);

  Setting* setting = find_option(carried->name, false, true, ERROR);
  if (setting != NULL && carried->told != NULL) {
    guc_free(setting->last_reported);
    setting->last_reported = guc_strdup(ERROR, carried->told);
  }
}

typedef struct {
  List* settings;  // of Carried
  List* names;     // of those
  List* libraries;
} Contents;

static Contents open_entry(StringInfo state) {
  remove_seal(SEAL_OF_SETTINGS, state);
  Contents contents = {0};
  while (state->cursor < state->len) {
    Carried* carried = take_carried(state);
    const char* library = key_after(LIBRARY, carried->name);
    if (library != NULL) {
      contents.libraries = lappend(contents.libraries, (char*)library);
      continue;
    }
    contents.settings = lappend(contents.settings, carried);
    contents.names = lappend(contents.names, carried->name);
  }
  return contents;
}

static void apply_in_turns(const Contents* contents, void (*apply_one)(const Carried*, Turn)) {
  version++;
  foreach_ptr (char, path, contents->libraries)
    load_library(path);
  end_transaction();
  for (Turn turn = TURN_WITHOUT_CATALOGS; turn <= TURN_OF_ROLE; turn++) {
    foreach_ptr (Carried, carried, contents->settings) {
      if (turn_of(carried) == turn)
        apply_one(carried, turn);
    }
  }
}

void settings_restore(StringInfo state) {
  const Contents contents = open_entry(state);
  end_transaction();
  return_to_defaults(contents.names);
  apply_in_turns(&contents, apply);
  if (session_preload_libraries_string[0] != '\0' || local_preload_libraries_string[0] != '\0') {
    need_transaction();
    process_session_preload_libraries();
  }
  note_reported(state->data, state->len);
}

// A value that stays is not checked again. That could fail, for example for a role that was
// renamed.
static void apply_if_new(const Carried* carried, Turn turn) {
  Carried rest = *carried;
  rest.of_login.text = NULL;
  Setting* setting = find_option(carried->name, false, true, ERROR);
  const bool both_are_set =
      setting != NULL && setting->source == PGC_S_SESSION && rest.of_session.text != NULL;
  if (both_are_set && strcmp(value_of_setting(setting), rest.of_session.text) == 0)
    rest.of_session.text = NULL;
  apply(&rest, turn);
}

static bool is_set_in(const Contents* contents, const Setting* setting) {
  foreach_ptr (Carried, carried, contents->settings) {
    if (pg_strcasecmp(carried->name, setting->name) == 0)
      return carried->of_session.text != NULL;
  }
  return false;
}

static void reset_unless_set(const Contents* contents, const Setting* setting) {
  if (setting->source == PGC_S_SESSION && can_move(setting) && !is_set_in(contents, setting))
    reset_setting(setting->name, GUC_ACTION_SET);
}

void settings_update(StringInfo state) {
  const Contents contents = open_entry(state);
  // Both names are then looked up again, even if they have stayed.
  if (!is_among(contents.names, present_roles()))
    reset_setting("session_authorization", GUC_ACTION_SET);
  int count;
  Setting** all = get_guc_variables(&count);
  for (int i = 0; i < count; i++)
    reset_unless_set(&contents, all[i]);
  apply_in_turns(&contents, apply_if_new);
  // A new session_authorization has set the role, too.
  reset_unless_set(&contents, find_option("role", false, false, ERROR));
  note_reported(state->data, state->len);
}

void settings_clear(void) {
  return_to_defaults(NIL);
  version++;
  note_reported("", 0);
}

static void tell_client(Setting* setting) {
  const char* value = ShowGUCOption(setting, false);
  if (setting->last_reported != NULL && strcmp(setting->last_reported, value) == 0)
    return;
  StringInfoData message;
  pq_beginmessage(&message, PqMsg_ParameterStatus);
  pq_sendstring(&message, setting->name);
  pq_sendstring(&message, value);
  pq_endmessage(&message);
  guc_free(setting->last_reported);
  setting->last_reported = guc_strdup(ERROR, value);
}

// PostgreSQL itself only tells of what has changed in this session.
void settings_tell_client(void) {
  if (compared_version == settings_version())
    return;
  int count;
  Setting** all = get_guc_variables(&count);
  for (int i = 0; i < count; i++) {
    if ((all[i]->flags & GUC_REPORT) != 0)
      tell_client(all[i]);
  }
}
