// Keeps the names that a client chooses from forging a line of the log.
//
// PostgreSQL puts the user, the database and the application into log_line_prefix as they are, also
// for a login that fails. With a line break or "PANIC:" in them, anybody could write a message that
// seems to be the server's own, or hide one.
#include <postgres.h>

#include <ctype.h>

#include "miscadmin.h"
#include "utils/guc.h"

#include "database/extension/parts.h"

#define NAMES 3

static emit_log_hook_type next_hook;

// A severity is in capitals, and a colon and blanks follow it.
static bool is_misleading(const char* name, size_t at) {
  if (iscntrl((unsigned char)name[at]))
    return true;
  const bool ends_word = name[at] == ':' && (name[at + 1] == ' ' || name[at + 1] == '\0');
  return ends_word && at > 0 && isupper((unsigned char)name[at - 1]);
}

// Returns true if the copy differs.
static bool copy_harmlessly(char copy[NAMEDATALEN], const char* name) {
  strlcpy(copy, name != NULL ? name : "", NAMEDATALEN);
  bool differs = false;
  for (size_t at = 0; copy[at] != '\0'; at++) {
    if (is_misleading(copy, at)) {
      copy[at] = '?';
      differs = true;
    }
  }
  return differs;
}

// No hook follows the writing of a message. So this one has it written while the copies stand in
// for the names. That call comes here again, and then finds nothing to replace.
static void write_with_harmless_names(ErrorData* error) {
  Port no_client = {0};
  Port* port = MyProcPort != NULL ? MyProcPort : &no_client;
  char** const places[NAMES] = {&port->user_name, &port->database_name, &application_name};
  char copies[NAMES][NAMEDATALEN];
  bool differs = false;
  for (int i = 0; i < NAMES; i++)
    differs |= copy_harmlessly(copies[i], *places[i]);
  if (!differs) {
    if (next_hook != NULL)
      next_hook(error);
    return;
  }

  char* names[NAMES];
  for (int i = 0; i < NAMES; i++) {
    names[i] = *places[i];
    *places[i] = copies[i];
  }
  const bool is_for_client = error->output_to_client;
  error->output_to_client = false;
  PG_TRY();
  { EmitErrorReport(); }
  PG_FINALLY();
  {
    for (int i = 0; i < NAMES; i++)
      *places[i] = names[i];
  }
  PG_END_TRY();
  error->output_to_client = is_for_client;
  error->output_to_server = false;
}

void log_names_start_server(void) {
  next_hook = emit_log_hook;
  emit_log_hook = write_with_harmless_names;
}
