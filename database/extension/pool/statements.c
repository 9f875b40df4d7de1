// Keeps the pool's copy of a client's prepared statements equal to the session's.
//
// They keep their names, so SQL and the protocol both find them after a move. The module remembers
// which ones the pool has. After a transaction that may have prepared or dropped one, it compares
// those with PostgreSQL's.
//
// The unnamed statement is not among them. PostgreSQL does not show it, so the pool keeps it
// itself.
#include <postgres.h>

#include "parser/analyze.h"
#include "parser/parser.h"
#include "utils/fmgroids.h"
#include "utils/hsearch.h"

#include "database/extension/common/builtins.h"
#include "database/extension/common/hooks.h"
#include "database/extension/pool/own_work.h"
#include "database/extension/pool/pins.h"
#include "database/extension/pool/reports.h"
#include "database/extension/pool/statement_entry.h"
#include "database/extension/pool/statements.h"

// A statement that the pool has.
typedef struct {
  char name[NAMEDATALEN];
  TimestampTz prepared_at;  // tells it from a later one with the same name
} Known;

static HTAB* known;
static bool may_differ;

// How texts were read since the last report. A statement does not remember that itself.
static bool has_parsed_conforming;
static bool has_parsed_escapes;

// ---- When a statement may change ----

static bool is_parsing_unnamed;
static post_parse_analyze_hook_type next_hook;

// Most drivers send each query as the unnamed statement. Only this saves a look at all the others.
static void follow_analysis(ParseState* state, Query* query, JumbleState* jumble) {
  is_parsing_unnamed = strcmp(CurrentMemoryContext->name, "unnamed prepared statement") == 0;
  if (standard_conforming_strings)
    has_parsed_conforming = true;
  else
    has_parsed_escapes = true;
  if (next_hook != NULL)
    next_hook(state, query, jumble);
}

void statements_follow_message(char type) {
  if (type == PqMsg_CloseComplete || (type == PqMsg_ParseComplete && !is_parsing_unnamed))
    may_differ = true;
  if (type == PqMsg_ParseComplete)
    is_parsing_unnamed = false;
}

static bool discards_all(const Node* statement) {
  return IsA(statement, DiscardStmt) && ((const DiscardStmt*)statement)->target == DISCARD_ALL;
}

static void around_utility(Utility* utility) {
  const Node* statement = utility->statement;
  if (IsA(statement, PrepareStmt) || IsA(statement, DeallocateStmt) || discards_all(statement))
    may_differ = true;
  run_utility(utility);
}

void statements_begin_session(void) {
  const HASHCTL sizes = {.keysize = NAMEDATALEN, .entrysize = sizeof(Known)};
  known = hash_create("fluxpg statements", 32, &sizes, HASH_ELEM | HASH_STRINGS);
  next_hook = post_parse_analyze_hook;
  post_parse_analyze_hook = follow_analysis;
  add_hooks((Hooks){.around_utility = around_utility});
}

// ---- Reporting ----

static const char* key_of(const char* name) {
  return psprintf(KEY_STATEMENT "%s", name);
}

static void remember(const PreparedStatement* statement) {
  Known* entry = hash_search(known, statement->stmt_name, HASH_ENTER, NULL);
  entry->prepared_at = statement->prepare_time;
}

static void report_statement(const PreparedStatement* statement) {
  const bool has_backslash = strchr(statement->plansource->query_string, '\\') != NULL;
  const bool has_two_meanings = has_backslash && has_parsed_conforming && has_parsed_escapes;
  if (has_two_meanings)
    pin_for_good();
  report_entry(key_of(statement->stmt_name), entry_of_statement(statement, !has_parsed_escapes));
  remember(statement);
}

static void report_dropped(void) {
  HASH_SEQ_STATUS all;
  hash_seq_init(&all, known);
  const Known* old;
  while ((old = hash_seq_search(&all)) != NULL) {
    const PreparedStatement* statement = FetchPreparedStatement(old->name, false);
    if (statement != NULL && statement->prepare_time == old->prepared_at)
      continue;
    report_entry(key_of(old->name), NULL);
    hash_search(known, old->name, HASH_REMOVE, NULL);
  }
}

static void report_new(void) {
  need_transaction();
  const List* names = texts_from_builtin(F_PG_PREPARED_STATEMENT);
  foreach_ptr (char, name, names) {
    if (hash_search(known, name, HASH_FIND, NULL) == NULL)
      report_statement(FetchPreparedStatement(name, true));
  }
}

void statements_report(void) {
  if (may_differ) {
    report_dropped();
    report_new();
  }
  may_differ = false;
  is_parsing_unnamed = false;
  has_parsed_conforming = false;
  has_parsed_escapes = false;
}

// ---- Restoring ----

void statements_clear(void) {
  DropAllPreparedStatements();
  HASH_SEQ_STATUS all;
  hash_seq_init(&all, known);
  const Known* old;
  while ((old = hash_seq_search(&all)) != NULL)
    hash_search(known, old->name, HASH_REMOVE, NULL);
}

void statements_restore(const char* name, StringInfo entry) {
  DropPreparedStatement(name, false);
  hash_search(known, name, HASH_REMOVE, NULL);
  if (entry == NULL)
    return;
  need_transaction();
  prepare_from_entry(name, entry);
  remember(FetchPreparedStatement(name, true));
}
