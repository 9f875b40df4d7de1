// Turns a client's values of one setting into bytes, and back.
#pragma once

#include "lib/stringinfo.h"
#include "utils/guc.h"

// A value and its origin.
typedef struct {
  const char* text;  // NULL: there is none
  GucSource source;
  GucContext context;
  Oid role;
} Layer;

// One setting of the entry.
typedef struct {
  char* name;
  bool is_placeholder;  // a name that no loaded library knows
  Layer of_login;
  Layer of_session;
  const char* told;
} Carried;

void put_layer(StringInfo state, Layer layer);
void put_carried(StringInfo state, const Carried* carried);

// The texts of both results point into the state.
Layer take_layer(StringInfo state);
Carried* take_carried(StringInfo state);
