// A level that has only read leaves two things: changed settings, and the locks of its tables.
//
// The settings are read from PostgreSQL's own stack of values, and not from the client's
// statements. So it does not matter which function has set them, or which savepoints have come and
// gone.
//
// The record has changes up to an empty name, and then tables (4) up to 0. A change is the name,
// its GucAction (1), whether it is a placeholder (1), and the value as put_layer() writes it, or
// none for RESET.
#include <postgres.h>

#include "access/xact.h"
#include "libpq/pqformat.h"

#include "database/extension/common/connection.h"
#include "database/extension/pool/defaults.h"
#include "database/extension/pool/formats/setting_entry.h"
#include "database/extension/pool/settings.h"
#include "database/extension/reads/levels.h"
#include "database/extension/reads/read_tables.h"

static void put_change(StringInfo record, const Setting* setting, GucAction action, Layer value) {
  put_text(record, setting->name);
  pq_sendbyte(record, action);
  pq_sendbyte(record, is_placeholder(setting));
  put_layer(record, value);
}

static void put_changes(StringInfo record, Setting* setting) {
  const GucStack* top = setting->stack;
  if (top == NULL || top->nest_level != GetCurrentTransactionNestLevel() || !can_move(setting))
    return;
  // Only the clause SET of a running function has that state.
  Assert(top->state != GUC_SAVE);
  if (top->state == GUC_SET_LOCAL) {
    const Layer masked = {masked_value_of_setting(setting), PGC_S_SESSION, top->masked_scontext,
                          top->masked_srole};
    put_change(record, setting, GUC_ACTION_SET, masked);
  }
  Layer present = {NULL, PGC_S_SESSION, setting->scontext, setting->srole};
  if (setting->source == PGC_S_SESSION)
    present.text = value_of_setting(setting);
  put_change(record, setting, top->state == GUC_SET ? GUC_ACTION_SET : GUC_ACTION_LOCAL, present);
}

bool put_level(StringInfo record, bool may_have_settings) {
  if (may_have_settings) {
    int count;
    Setting** all = get_guc_variables(&count);
    for (int i = 0; i < count; i++)
      put_changes(record, all[i]);
  }
  put_text(record, "");

  return put_read_tables(record);
}

// Each value is checked with the rights of the role that has set it.
static void take_change(const char* name, StringInfo record) {
  const GucAction action = pq_getmsgbyte(record);
  // An earlier client of this session may have loaded a library that refuses the value. PostgreSQL
  // drops such a value, too, when it loads that library.
  const bool was_placeholder = pq_getmsgbyte(record);
  const Layer value = take_layer(record);
  settings_note_change();
  if (value.text == NULL)
    reset_setting(name, action);
  else
    set_config_option_ext(name, value.text, value.context, value.source, value.role, action, true,
                          was_placeholder ? LOG_SERVER_ONLY : ERROR, false);
}

void take_level(StringInfo record) {
  const char* name;
  while ((name = pq_getmsgrawstring(record))[0] != '\0')
    take_change(name, record);

  take_read_tables(record);
}
