// Tells whether two sessions on different servers give a query the same meaning.
#include "reads.h"

#include "common/hashfn.h"
#include "miscadmin.h"
#include "utils/timestamp.h"

// Other settings of the server only tune it, and differ with the size of its host.
bool is_compared(const Setting* setting) {
  const enum config_group group = setting->group;
  return can_move(setting) && (group == CLIENT_CONN_STATEMENT || group == CLIENT_CONN_LOCALE || group == CLIENT_CONN_OTHER ||
                               group == COMPAT_OPTIONS_PREVIOUS || group == COMPAT_OPTIONS_OTHER);
}

static uint64 add(uint64 digest, const void* bytes, size_t size) { return hash_bytes_extended(bytes, (int)size, digest); }

// A standby that was late at the login may have had another database or role under the same name.
uint64 digest_of_settings(bool may_differ) {
  static uint64 digest;
  static TimestampTz made_after;
  if (!may_differ && made_after == PgReloadTime) return digest;
  made_after = PgReloadTime;
  const Oid who[] = {MyDatabaseId, GetAuthenticatedUserId(), GetOuterUserId()};
  digest = add(0, who, sizeof(who));
  int count;
  Setting** all = get_guc_variables(&count);
  for (int i = 0; i < count; ++i) {
    const char* text = is_compared(all[i]) ? text_of(all[i], false) : NULL;
    if (text != NULL) digest = add(digest, text, strlen(text) + 1);
  }
  return digest;
}
