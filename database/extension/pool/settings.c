// Moves a client's settings: those that it has set, those of its login and role, and the values that it has been told.
#include "pool.h"

#include <openssl/hmac.h>

#include "access/xlog.h"
#include "catalog/pg_control.h"
#include "libpq/pqformat.h"
#include "miscadmin.h"
#include "utils/memutils.h"

#define SEAL_SIZE 32

// A value and its origin.
typedef struct {
  const char* text;  // NULL: there is none
  GucSource source;
  GucContext context;
  Oid role;
} Layer;

typedef struct {
  const char* name;
  bool is_placeholder;  // a name that no loaded library knows
  Layer of_login, of_session;
  const char* told;
} Carried;

bool settings_may_differ;
static StringInfoData reported;

// With a seal, the pool cannot make up a value that the role may not set. The key is in pg_control, which all copies share.
static void seal(const char* state, int size, uint8 result[SEAL_SIZE]) {
  struct {
    char secret[MOCK_AUTH_NONCE_LEN];
    Oid role, database;
  } key = {.role = GetAuthenticatedUserId(), .database = MyDatabaseId};
  memcpy(key.secret, GetMockAuthenticationNonce(), sizeof(key.secret));
  if (HMAC(EVP_sha256(), &key, sizeof(key), (const uint8*)state, size, result, NULL) == NULL) elog(ERROR, "the settings cannot be sealed");
}

static void put_optional(StringInfo state, const char* text) {
  pq_sendbyte(state, text != NULL);
  if (text != NULL) put_text(state, text);
}

static const char* take_optional(StringInfo state) { return pq_getmsgbyte(state) ? pq_getmsgrawstring(state) : NULL; }

static void put_layer(StringInfo state, Layer layer) {
  put_optional(state, layer.text);
  if (layer.text == NULL) return;
  pq_sendbyte(state, layer.source);
  pq_sendbyte(state, layer.context);
  pq_sendint32(state, layer.role);
}

static Layer take_layer(StringInfo state) {
  Layer layer = {take_optional(state)};
  if (layer.text == NULL) return layer;
  layer.source = pq_getmsgbyte(state);
  layer.context = pq_getmsgbyte(state);
  layer.role = pq_getmsgint(state, 4);
  return layer;
}

static void put_setting(StringInfo state, Setting* setting) {
  const bool of_login = is_of_client(setting->reset_source), of_session = setting->source == PGC_S_SESSION;
  if (!can_move(setting) || !(of_login || of_session || setting->last_reported != NULL || is_name_of_client(setting))) return;
  put_text(state, setting->name);
  pq_sendbyte(state, (setting->flags & GUC_CUSTOM_PLACEHOLDER) != 0);
  put_layer(state, (Layer){of_login ? text_of(setting, true) : NULL, setting->reset_source, setting->reset_scontext, setting->reset_srole});
  put_layer(state, (Layer){of_session ? text_of(setting, false) : NULL, setting->source, setting->scontext, setting->srole});
  put_optional(state, setting->last_reported);
}

static void note_reported(const char* state, int size) {
  const MemoryContext before = MemoryContextSwitchTo(TopMemoryContext);
  reported.data == NULL ? initStringInfo(&reported) : resetStringInfo(&reported);
  MemoryContextSwitchTo(before);
  appendBinaryStringInfo(&reported, state, size);
}

void settings_report(void) {
  if (!settings_may_differ) return;
  settings_may_differ = false;
  StringInfo state = makeStringInfo();
  int count;
  Setting** all = get_guc_variables(&count);
  for (int i = 0; i < count; ++i) put_setting(state, all[i]);
  if (state->len == reported.len && memcmp(state->data, reported.data, state->len) == 0) return;
  note_reported(state->data, state->len);
  uint8 sealed[SEAL_SIZE];
  seal(state->data, state->len, sealed);
  appendBinaryStringInfo(state, sealed, SEAL_SIZE);
  report_entry(KEY_SETTINGS, state);
}

// A library that is loaded here may refuse what was a placeholder there. PostgreSQL then drops such a value, too.
static void apply(const Carried* carried) {
  const int level = carried->is_placeholder ? LOG_SERVER_ONLY : ERROR;
  if (carried->is_placeholder) find_option(carried->name, true, true, level);
  const Layer layers[] = {carried->of_login, carried->of_session};
  for (size_t i = 0; i < lengthof(layers); ++i) {
    if (layers[i].text == NULL) continue;
    set_config_option_ext(carried->name, layers[i].text, layers[i].context, layers[i].source, layers[i].role, GUC_ACTION_SET, true, level,
                          false);
  }
}

// Most settings are applied outside a transaction, where PostgreSQL does not ask whether a tablespace or the like still exists. The
// others need the catalogs. `role` comes last, because session_authorization resets it.
static int turn_of(const Carried* carried) {
  if (strcmp(carried->name, "role") == 0) return 2;
  const Setting* setting = find_option(carried->name, false, true, ERROR);
  return strcmp(carried->name, "session_authorization") == 0 || strcmp(carried->name, "client_encoding") == 0 ||
         (setting != NULL && setting->context != PGC_USERSET);
}

void settings_restore(StringInfo state) {
  uint8 sealed[SEAL_SIZE];
  state->len -= SEAL_SIZE;
  if (state->len > 0) seal(state->data, state->len, sealed);
  if (state->len <= 0 || timingsafe_bcmp(sealed, state->data + state->len, SEAL_SIZE) != 0)
    ereport(ERROR, errcode(ERRCODE_PROTOCOL_VIOLATION), errmsg("the settings of this client are not from this role and database"));
  List *settings = NIL, *names = NIL;
  while (state->cursor < state->len) {
    Carried* carried = palloc(sizeof(Carried));
    carried->name = pq_getmsgrawstring(state);
    carried->is_placeholder = pq_getmsgbyte(state);
    carried->of_login = take_layer(state);
    carried->of_session = take_layer(state);
    carried->told = take_optional(state);
    settings = lappend(settings, carried);
    names = lappend(names, (char*)carried->name);
  }
  return_to_defaults(names);
  for (int turn = 0; turn < 3; ++turn) {
    ListCell* each;
    foreach (each, settings) {
      const Carried* carried = lfirst(each);
      if (turn_of(carried) != turn) continue;
      if (turn > 0 && (carried->of_login.text != NULL || carried->of_session.text != NULL)) need_transaction();
      apply(carried);
      Setting* setting = find_option(carried->name, false, true, ERROR);
      if (setting != NULL && carried->told != NULL) setting->last_reported = guc_strdup(ERROR, carried->told);
    }
  }
  if (session_preload_libraries_string[0] != '\0' || local_preload_libraries_string[0] != '\0') {
    need_transaction();
    process_session_preload_libraries();
  }
  note_reported(state->data, state->len);
}

void settings_clear(void) {
  return_to_defaults(NIL);
  note_reported("", 0);
}

// PostgreSQL itself only tells of what has changed in this session.
void settings_tell_client(void) {
  if (!settings_may_differ) return;
  int count;
  Setting** all = get_guc_variables(&count);
  for (int i = 0; i < count; ++i) {
    if ((all[i]->flags & GUC_REPORT) == 0) continue;
    const char* value = ShowGUCOption(all[i], false);
    if (all[i]->last_reported != NULL && strcmp(all[i]->last_reported, value) == 0) continue;
    StringInfoData message;
    pq_beginmessage(&message, PqMsg_ParameterStatus);
    pq_sendstring(&message, all[i]->name);
    pq_sendstring(&message, value);
    pq_endmessage(&message);
    guc_free(all[i]->last_reported);
    all[i]->last_reported = guc_strdup(ERROR, value);
  }
}
