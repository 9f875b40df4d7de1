// Writes and reads one setting of the entry KEY_SETTINGS:
//
//   its name, and whether it is a placeholder (1)
//   the value of the login, and that of the session: see put_layer()
//   the value that the client has been told: see put_optional()
#include <postgres.h>

#include "libpq/pqformat.h"

#include "database/extension/common/connection.h"
#include "database/extension/pool/formats/setting_entry.h"

static void put_optional(StringInfo state, const char* text) {
  pq_sendbyte(state, text != NULL);
  if (text != NULL)
    put_text(state, text);
}

static const char* take_optional(StringInfo state) {
  const bool has_text = pq_getmsgbyte(state);
  return has_text ? pq_getmsgrawstring(state) : NULL;
}

void put_layer(StringInfo state, Layer layer) {
  put_optional(state, layer.text);
  if (layer.text == NULL)
    return;
  pq_sendbyte(state, layer.source);
  pq_sendbyte(state, layer.context);
  pq_sendint32(state, layer.role);
}

Layer take_layer(StringInfo state) {
  Layer layer = {.text = take_optional(state)};
  if (layer.text == NULL)
    return layer;
  layer.source = pq_getmsgbyte(state);
  layer.context = pq_getmsgbyte(state);
  layer.role = pq_getmsgint(state, 4);
  return layer;
}

void put_carried(StringInfo state, const Carried* carried) {
  put_text(state, carried->name);
  pq_sendbyte(state, carried->is_placeholder);
  put_layer(state, carried->of_login);
  put_layer(state, carried->of_session);
  put_optional(state, carried->told);
}

Carried* take_carried(StringInfo state) {
  Carried* carried = palloc(sizeof(Carried));
  carried->name = (char*)pq_getmsgrawstring(state);
  carried->is_placeholder = pq_getmsgbyte(state);
  carried->of_login = take_layer(state);
  carried->of_session = take_layer(state);
  carried->told = take_optional(state);
  return carried;
}
