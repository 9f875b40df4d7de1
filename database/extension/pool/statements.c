// Moves a client's prepared statements. They keep their names, and PostgreSQL analyses each one again when it is next used.
#include "pool.h"

#include "catalog/pg_type.h"
#include "commands/prepare.h"
#include "libpq/pqformat.h"
#include "nodes/makefuncs.h"
#include "parser/analyze.h"
#include "parser/parser.h"
#include "tcop/tcopprot.h"
#include "tcop/utility.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/hsearch.h"
#include "utils/syscache.h"

// A statement that the pool knows.
typedef struct {
  char name[NAMEDATALEN];
  TimestampTz prepared_at;
} Known;

bool statements_may_differ;
static HTAB* known;
static bool parses_unnamed;
static bool has_parsed[2];  // since the last report, without and with standard_conforming_strings
static post_parse_analyze_hook_type next_hook;

// Most drivers send each query as the unnamed statement, which the pool keeps itself. Only this saves a look at all the others.
static void follow_analysis(ParseState* state, Query* query, JumbleState* jumble) {
  parses_unnamed = strcmp(CurrentMemoryContext->name, "unnamed prepared statement") == 0;
  has_parsed[standard_conforming_strings] = true;
  if (next_hook != NULL) next_hook(state, query, jumble);
}

void statements_begin_session(void) {
  const HASHCTL sizes = {.keysize = NAMEDATALEN, .entrysize = sizeof(Known)};
  known = hash_create("fluxpg statements", 32, &sizes, HASH_ELEM | HASH_STRINGS);
  next_hook = post_parse_analyze_hook;
  post_parse_analyze_hook = follow_analysis;
}

void statements_follow_parse(void) {
  statements_may_differ = statements_may_differ || !parses_unnamed;
  parses_unnamed = false;
}

static void remember(const PreparedStatement* statement) {
  ((Known*)hash_search(known, statement->stmt_name, HASH_ENTER, NULL))->prepared_at = statement->prepare_time;
}

static void report_statement(const PreparedStatement* statement) {
  const CachedPlanSource* source = statement->plansource;
  StringInfo state = makeStringInfo();
  if (has_parsed[false] && has_parsed[true] && strchr(source->query_string, '\\') != NULL) pin_for_good();  // it has two meanings
  pq_sendbyte(state, !has_parsed[false]);
  pq_sendint32(state, statement->from_sql ? source->raw_parse_tree->stmt_location : -1);
  put_text(state, source->query_string);
  pq_sendint32(state, source->num_params);
  for (int i = 0; i < source->num_params; ++i) pq_sendint32(state, source->param_types[i]);
  pq_sendint32(state, source->resultDesc == NULL ? -1 : source->resultDesc->natts);
  for (int i = 0; source->resultDesc != NULL && i < source->resultDesc->natts; ++i) {
    const Form_pg_attribute column = TupleDescAttr(source->resultDesc, i);
    put_text(state, NameStr(column->attname));
    pq_sendint32(state, column->atttypid);
    pq_sendint32(state, column->atttypmod);
    pq_sendint32(state, column->attcollation);
  }
  report_entry(psprintf(KEY_STATEMENT "%s", statement->stmt_name), state);
  remember(statement);
}

static void report_differences(void) {
  HASH_SEQ_STATUS all;
  hash_seq_init(&all, known);
  for (const Known* old; (old = hash_seq_search(&all)) != NULL;) {
    const PreparedStatement* statement = FetchPreparedStatement(old->name, false);
    if (statement != NULL && statement->prepare_time == old->prepared_at) continue;
    report_entry(psprintf(KEY_STATEMENT "%s", old->name), NULL);
    hash_search(known, old->name, HASH_REMOVE, NULL);
  }
  ListCell* name;
  foreach (name, texts_from(F_PG_PREPARED_STATEMENT)) {
    if (hash_search(known, lfirst(name), HASH_FIND, NULL) == NULL) report_statement(FetchPreparedStatement(lfirst(name), true));
  }
}

void statements_report(void) {
  if (statements_may_differ) report_differences();
  statements_may_differ = parses_unnamed = has_parsed[false] = has_parsed[true] = false;
}

void statements_clear(void) {
  DropAllPreparedStatements();
  HASH_SEQ_STATUS all;
  hash_seq_init(&all, known);
  for (const Known* old; (old = hash_seq_search(&all)) != NULL;) hash_search(known, old->name, HASH_REMOVE, NULL);
}

// `place` is that of a PREPARE in the text, or -1 for a statement of the protocol. NULL: the statement is empty.
static RawStmt* parse(const char* text, bool conforming_strings, int place) {
  const bool conforming = standard_conforming_strings;
  standard_conforming_strings = conforming_strings;
  List* statements = raw_parser(text, RAW_PARSE_DEFAULT);
  standard_conforming_strings = conforming;
  if (place < 0) return statements == NIL ? NULL : linitial(statements);
  ListCell* each;
  foreach (each, statements) {
    RawStmt* raw = lfirst(each);
    if (raw->stmt_location != place || !IsA(raw->stmt, PrepareStmt)) continue;
    raw->stmt = ((PrepareStmt*)raw->stmt)->query;
    return raw;
  }
  elog(ERROR, "a prepared statement is not in its text");
}

// The client relies on the columns that it was told. If they have changed since, PostgreSQL refuses the statement, as it would anyway.
static TupleDesc take_columns(StringInfo state) {
  const int count = (int)pq_getmsgint(state, 4);
  if (count < 0 || count > MaxTupleAttributeNumber) return NULL;
  const TupleDesc columns = CreateTemplateTupleDesc(count);
  for (int i = 0; i < count; ++i) {
    const char* name = pq_getmsgrawstring(state);
    const Oid type = pq_getmsgint(state, 4);
    const bool exists = SearchSysCacheExists1(TYPEOID, ObjectIdGetDatum(type));
    TupleDescInitEntry(columns, (AttrNumber)(i + 1), name, exists ? type : UNKNOWNOID, (int32)pq_getmsgint(state, 4), 0);
    TupleDescInitEntryCollation(columns, (AttrNumber)(i + 1), pq_getmsgint(state, 4));
  }
  return columns;
}

// Opens no table, so it neither waits for a lock nor fails because a table is gone.
void statements_restore(const char* name, StringInfo state) {
  DropPreparedStatement(name, false);
  hash_search(known, name, HASH_REMOVE, NULL);
  if (state == NULL) return;
  need_transaction();
  const bool conforming_strings = pq_getmsgbyte(state);
  const int place = (int)pq_getmsgint(state, 4);
  const char* text = pq_getmsgrawstring(state);
  const int count = (int)pq_getmsgint(state, 4);
  Oid* types = palloc(mul_size(sizeof(Oid), count));
  for (int i = 0; i < count; ++i) types[i] = pq_getmsgint(state, 4);
  RawStmt* raw = parse(text, conforming_strings, place);
  const bool is_analysed_later = raw != NULL && stmt_requires_parse_analysis(raw);
  List* queries = raw == NULL || is_analysed_later ? NIL : pg_analyze_and_rewrite_fixedparams(raw, text, types, count, NULL);

  CachedPlanSource* source = CreateCachedPlan(raw, text, raw == NULL ? CMDTAG_UNKNOWN : CreateCommandTag(raw->stmt));
  CompleteCachedPlan(source, NIL, NULL, types, count, NULL, NULL, CURSOR_OPT_PARALLEL_OK, true);
  const MemoryContext before = MemoryContextSwitchTo(source->query_context);
  source->query_list = copyObjectImpl(queries);
  MemoryContextSwitchTo(source->context);
  source->resultDesc = take_columns(state);
  MemoryContextSwitchTo(before);
  source->is_valid = !is_analysed_later;
  StorePreparedStatement(name, source, place >= 0);
  remember(FetchPreparedStatement(name, true));
}
