// Makes a digest of the settings that can change a query's result.
//
// The standby's session gets the client's own settings, as in a move. But the defaults of the two
// servers may differ, for example during a change. So the primary reports this digest, and the
// standby refuses a read unless its own is equal.
//
// That digest says nothing about a client that logs in or changes its settings at the standby. For
// those, each lease names a second one, of the defaults alone.
#include <postgres.h>

#include "common/hashfn.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/timestamp.h"

#include "database/extension/common/patterns.h"
#include "database/extension/pool/settings.h"
#include "database/extension/reads/settings_digest.h"
#include "database/messages.h"

// The other groups only tune the server, and differ with the size of its host.
bool is_compared(const Setting* setting) {
  switch (setting->group) {
    case CLIENT_CONN_STATEMENT:
    case CLIENT_CONN_LOCALE:
    case CLIENT_CONN_OTHER:
    case COMPAT_OPTIONS_PREVIOUS:
    case COMPAT_OPTIONS_OTHER:
      return can_move(setting);
    default:
      return false;
  }
}

static uint64 add(uint64 digest, const void* bytes, size_t size) {
  return hash_bytes_extended(bytes, (int)size, digest);
}

static uint64 make_digest(void) {
  // A standby that was late at the login may have had another database or role under the same name.
  const Oid who[] = {MyDatabaseId, GetAuthenticatedUserId(), GetOuterUserId()};
  uint64 digest = add(0, who, sizeof(who));
  int count;
  Setting** all = get_guc_variables(&count);
  for (int i = 0; i < count; i++) {
    if (!is_compared(all[i]))
      continue;
    const char* text = value_of_setting(all[i]);
    digest = add(digest, text, strlen(text) + 1);
  }
  return digest;
}

uint64 digest_of_settings(void) {
  static uint64 digest;
  static uint64 of_version;
  static TimestampTz of_reload;
  if (of_version != settings_version() || of_reload != PgReloadTime) {
    of_version = settings_version();
    of_reload = PgReloadTime;
    digest = make_digest();
  }
  return digest;
}

// ---- The defaults ----

static uint64 of_defaults;
static TimestampTz defaults_noted_after;

bool is_default_compared(const Setting* setting) {
  // What a login tells a client or loads for it, and what drivers ask for.
  // clang-format off
  static const char* const others[] = {
      "application_name", "server_*", "integer_datetimes", "scram_iterations", "role",
      "session_authorization", "*_preload_libraries", "max_identifier_length", "max_index_keys",
      "jit", NULL};
  // clang-format on
  return is_compared(setting) || is_placeholder(setting) || matches_any(setting->name, others);
}

void note_digest_of_defaults(void) {
  const char* version = TextDatumGetCString(OidFunctionCall0(F_VERSION));
  of_defaults = add(PROTOCOL_OF_STATE, version, strlen(version));
  int count;
  Setting** all = get_guc_variables(&count);
  for (int i = 0; i < count; i++) {
    if (!is_default_compared(all[i]))
      continue;
    const char* line = psprintf("%s=%s", all[i]->name, value_of_setting(all[i]));
    of_defaults = add(of_defaults, line, strlen(line));
  }
  defaults_noted_after = PgReloadTime;
}

// A reload passes over the values that a login has set, so only a new session knows the defaults.
uint64 digest_of_defaults(void) {
  return defaults_noted_after == PgReloadTime ? of_defaults : 0;
}
