// Keeps the pool's copy of a client's prepared statements equal to the session's.
//
// They keep their names, so SQL and the protocol both find them after a move. The module remembers
// which ones the pool has. After a transaction that may have prepared or dropped one, it compares
// those with PostgreSQL's.
//
// A client may have hundreds, and restoring them all would take far longer than its next statement.
// So after a partial move, the session gets each one when it is needed: see deliveries.c. The pool
// sends it unasked before a message that names it, and the module asks before SQL does.
//
// The unnamed statement is not among them. PostgreSQL does not show it, so the pool keeps it
// itself.
#include <postgres.h>

#include "nodes/memnodes.h"
#include "parser/analyze.h"
#include "parser/parser.h"
#include "utils/fmgroids.h"
#include "utils/hsearch.h"

#include "database/extension/common/builtins.h"
#include "database/extension/common/definitions.h"
#include "database/extension/common/hooks.h"
#include "database/extension/pool/deliveries.h"
#include "database/extension/pool/entries.h"
#include "database/extension/pool/formats/statement_entry.h"
#include "database/extension/pool/own_work.h"
#include "database/extension/pool/pins.h"
#include "database/extension/pool/reports.h"
#include "database/extension/pool/statements.h"

typedef enum {
  KNOWN_REPORTED,   // the pool has it from this session, or has given it with a handover
  KNOWN_DELIVERED,  // the pool has delivered it, and may have sent it again before it knew that
  KNOWN_DROPPED,    // it was delivered and is gone, and must not come back in that way
} KnownState;

typedef struct {
  char name[NAMEDATALEN];
  KnownState state;
  TimestampTz prepared_at;  // tells it from a later one with the same name
} Known;

static HTAB* known;

// False after a partial move, until the pool has sent the rest.
static bool has_all = true;
// Some statement here may execute another one. No hook comes early enough to ask for that.
static bool may_have_indirect;
static bool is_restoring;

static bool may_differ;

// How texts were read since the last report. A statement does not remember that itself.
static bool has_parsed_conforming;
static bool has_parsed_escapes;

static const char* key_of(const char* name) {
  return psprintf(KEY_STATEMENT "%s", name);
}

static Known* remember(const PreparedStatement* statement) {
  bool is_known;
  Known* entry = hash_search(known, statement->stmt_name, HASH_ENTER, &is_known);
  entry->state = is_known ? KNOWN_DELIVERED : KNOWN_REPORTED;
  entry->prepared_at = statement->prepare_time;
  const RawStmt* raw = statement->plansource->raw_parse_tree;
  if (raw != NULL && name_executed_by(raw->stmt) != NULL)
    may_have_indirect = true;
  return entry;
}

static Known* restore(const char* name, StringInfo entry) {
  is_restoring = true;
  prepare_from_entry(name, entry);
  is_restoring = false;
  PreparedStatement* statement = FetchPreparedStatement(name, true);
  // The client's present query may drop it and prepare another, which would have the same time.
  statement->prepare_time--;
  return remember(statement);
}

// ---- Statements that come after the move ----

bool has_all_statements(void) {
  return has_all;
}

// True if the session knows all about that name, so that the pool has nothing to add.
static bool is_settled(const char* name) {
  if (has_all || FetchPreparedStatement(name, false) != NULL)
    return true;
  return hash_search(known, name, HASH_FIND, NULL) != NULL;
}

static void take_statements(StringInfo message) {
  while (message->cursor < message->len) {
    const Entry entry = read_entry(message);
    const char* name = key_after(KEY_STATEMENT, entry.key);
    if (name == NULL || entry.value == NULL)
      elog(ERROR, "the pool has delivered something else than a statement");
    if (is_settled(name))
      continue;
    restore(name, entry.value)->state = KNOWN_DELIVERED;
    report_entry(entry.key, entry.value);
  }
}

static void fetch_all(const void* unused) {
  take_statements(ask_for_statements(""));
  has_all = true;
}

static void fetch_one(const void* name) {
  take_statements(ask_for_statements(key_of(name)));
}

static void take_delivery(const void* unused) {
  take_statements(read_delivery(id_of_pool()));
}

static void need_all(void) {
  if (!has_all)
    run_or_end_session(fetch_all, NULL);
}

static void need_what_others_execute(void) {
  if (may_have_indirect)
    need_all();
}

// `name` may be NULL for none.
static void need(const char* name) {
  if (name == NULL || is_settled(name))
    return;
  run_or_end_session(fetch_one, name);
  need_what_others_execute();
}

void statements_take_delivery(void) {
  run_or_end_session(take_delivery, NULL);
  need_what_others_execute();
}

// ---- What a client does with its statements ----

static bool is_parsing_unnamed;
static post_parse_analyze_hook_type next_hook;

static void note_analysis(const Query* query) {
  // Most drivers send each query as the unnamed statement. Only this saves a look at all others.
  is_parsing_unnamed = strcmp(CurrentMemoryContext->name, "unnamed prepared statement") == 0;
  if (standard_conforming_strings)
    has_parsed_conforming = true;
  else
    has_parsed_escapes = true;
  // PostgreSQL looks up the columns of an EXECUTE before it calls any other hook.
  need(name_executed_by((const Node*)query));
}

static void follow_analysis(ParseState* state, Query* query, JumbleState* jumble) {
  if (!is_restoring)
    note_analysis(query);
  if (next_hook != NULL)
    next_hook(state, query, jumble);
}

void statements_follow_message(char type) {
  if (type == PqMsg_CloseComplete || (type == PqMsg_ParseComplete && !is_parsing_unnamed))
    may_differ = true;
  if (type == PqMsg_ParseComplete)
    is_parsing_unnamed = false;
}

static bool drops_all(const Node* statement) {
  if (IsA(statement, DeallocateStmt))
    return ((const DeallocateStmt*)statement)->name == NULL;
  return IsA(statement, DiscardStmt) && ((const DiscardStmt*)statement)->target == DISCARD_ALL;
}

static void around_utility(Utility* utility) {
  Node* statement = utility->plan->utilityStmt;
  if (drops_all(statement)) {
    need_all();
    may_differ = true;
  } else if (IsA(statement, DeallocateStmt)) {
    need(((const DeallocateStmt*)statement)->name);
    may_differ = true;
  } else if (IsA(statement, PrepareStmt)) {
    need(((const PrepareStmt*)statement)->name);
    may_differ = true;
  } else if (!has_all && name_executed_by(statement) != NULL) {
    // A function may have analysed it for an earlier client.
    need(name_executed_by(statement));
    utility->defines = is_definition(statement);
  }
  run_utility(utility);
}

// The view pg_prepared_statements.
static void before_function(Oid function) {
  if (function == F_PG_PREPARED_STATEMENT)
    need_all();
}

void statements_begin_session(void) {
  const HASHCTL sizes = {.keysize = NAMEDATALEN, .entrysize = sizeof(Known)};
  known = hash_create("fluxpg statements", 32, &sizes, HASH_ELEM | HASH_STRINGS);
  next_hook = post_parse_analyze_hook;
  post_parse_analyze_hook = follow_analysis;
  add_hooks((Hooks){.before_function = before_function, .around_utility = around_utility});
}

// ---- Reporting ----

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
  Known* old;
  while ((old = hash_seq_search(&all)) != NULL) {
    if (old->state == KNOWN_DROPPED)
      continue;
    const PreparedStatement* statement = FetchPreparedStatement(old->name, false);
    if (statement != NULL && statement->prepare_time == old->prepared_at)
      continue;
    report_entry(key_of(old->name), NULL);
    if (old->state == KNOWN_DELIVERED)
      old->state = KNOWN_DROPPED;
    else
      hash_search(known, old->name, HASH_REMOVE, NULL);
  }
}

static void report_new(void) {
  need_transaction();
  const List* names = texts_from_builtin(F_PG_PREPARED_STATEMENT);
  foreach_ptr (char, name, names) {
    const Known* old = hash_search(known, name, HASH_FIND, NULL);
    if (old == NULL || old->state == KNOWN_DROPPED)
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
  has_all = true;
  may_have_indirect = false;
}

void statements_restore(const char* name, StringInfo entry) {
  DropPreparedStatement(name, false);
  hash_search(known, name, HASH_REMOVE, NULL);
  if (entry == NULL)
    return;
  need_transaction();
  restore(name, entry);
}

void statements_end_move(bool is_partial) {
  // No delivery for the last client can still be on its way.
  HASH_SEQ_STATUS all;
  hash_seq_init(&all, known);
  Known* old;
  while ((old = hash_seq_search(&all)) != NULL) {
    if (old->state == KNOWN_DROPPED)
      hash_search(known, old->name, HASH_REMOVE, NULL);
    else
      old->state = KNOWN_REPORTED;
  }
  has_all = !is_partial;
  if (is_partial && may_have_indirect) {
    need_transaction();
    need_all();
  }
}
