// Writes and reads the value of an entry KEY_STATEMENT:
//
//   whether its text was read with standard_conforming_strings (1)
//   the place of its PREPARE in the text (4), or NOT_FROM_SQL
//   the text
//   the number of parameters (4), and the type of each (4)
//   the number of columns (4), or NO_ROWS; and of each the name, type (4), modifier (4) and
//   collation (4)
//
// A restored statement is only parsed. It is marked as outdated, so PostgreSQL analyses it when it
// is next used, as it does after a migration. If its columns are then no longer those that the
// client was told, PostgreSQL refuses it, as it would have without a move.
#include <postgres.h>

#include "access/htup_details.h"
#include "access/xact.h"
#include "catalog/pg_type.h"
#include "libpq/pqformat.h"
#include "parser/analyze.h"
#include "parser/parser.h"
#include "tcop/tcopprot.h"
#include "tcop/utility.h"
#include "utils/syscache.h"

#include "database/extension/common/connection.h"
#include "database/extension/pool/statement_entry.h"
#include "database/messages.h"

#define NOT_FROM_SQL (-1)
#define NO_ROWS (-1)

static void put_columns(StringInfo entry, TupleDesc columns) {
  pq_sendint32(entry, columns == NULL ? NO_ROWS : columns->natts);
  for (int i = 0; columns != NULL && i < columns->natts; i++) {
    const FormData_pg_attribute* column = TupleDescAttr(columns, i);
    put_text(entry, NameStr(column->attname));
    pq_sendint32(entry, column->atttypid);
    pq_sendint32(entry, column->atttypmod);
    pq_sendint32(entry, column->attcollation);
  }
}

StringInfo entry_of_statement(const PreparedStatement* statement, bool has_conforming_strings) {
  const CachedPlanSource* source = statement->plansource;
  StringInfo entry = makeStringInfo();
  pq_sendbyte(entry, has_conforming_strings);
  pq_sendint32(entry, statement->from_sql ? source->raw_parse_tree->stmt_location : NOT_FROM_SQL);
  Assert(entry->len == STATEMENT_TEXT_AT);
  put_text(entry, source->query_string);
  pq_sendint32(entry, source->num_params);
  for (int i = 0; i < source->num_params; i++)
    pq_sendint32(entry, source->param_types[i]);
  put_columns(entry, source->resultDesc);
  return entry;
}

static List* parse_text(const char* text, bool has_conforming_strings) {
  const bool before = standard_conforming_strings;
  standard_conforming_strings = has_conforming_strings;
  List* statements = raw_parser(text, RAW_PARSE_DEFAULT);
  standard_conforming_strings = before;
  return statements;
}

// The text of a PREPARE is the client's whole query, which may have other statements, too. Returns
// NULL for an empty statement.
static RawStmt* find_statement(List* statements, int place) {
  if (place == NOT_FROM_SQL)
    return statements == NIL ? NULL : linitial(statements);
  foreach_node (RawStmt, raw, statements) {
    if (raw->stmt_location == place && IsA(raw->stmt, PrepareStmt)) {
      raw->stmt = ((PrepareStmt*)raw->stmt)->query;
      return raw;
    }
  }
  elog(ERROR, "a prepared statement is not in its text");
}

static TupleDesc take_columns(StringInfo entry) {
  const int count = (int)pq_getmsgint(entry, 4);
  if (count < 0 || count > MaxTupleAttributeNumber)
    return NULL;
  TupleDesc columns = CreateTemplateTupleDesc(count);
  for (int number = 1; number <= count; number++) {
    const char* name = pq_getmsgrawstring(entry);
    Oid type = pq_getmsgint(entry, 4);
    const int32 modifier = (int32)pq_getmsgint(entry, 4);
    const Oid collation = pq_getmsgint(entry, 4);
    if (!SearchSysCacheExists1(TYPEOID, ObjectIdGetDatum(type)))
      type = UNKNOWNOID;
    TupleDescInitEntry(columns, (AttrNumber)number, name, type, modifier, 0);
    TupleDescInitEntryCollation(columns, (AttrNumber)number, collation);
  }
  return columns;
}

void prepare_from_entry(const char* name, StringInfo entry) {
  Assert(IsTransactionState());
  const bool has_conforming_strings = pq_getmsgbyte(entry);
  const int place = (int)pq_getmsgint(entry, 4);
  const char* text = pq_getmsgrawstring(entry);
  const int count = (int)pq_getmsgint(entry, 4);
  Oid* types = palloc(mul_size(sizeof(Oid), count));
  for (int i = 0; i < count; i++)
    types[i] = pq_getmsgint(entry, 4);
  RawStmt* raw = find_statement(parse_text(text, has_conforming_strings), place);

  // PostgreSQL never analyses a statement again whose analysis needs no catalogs, such as COMMIT.
  const bool is_analysed_later = raw != NULL && stmt_requires_parse_analysis(raw);
  List* queries = NIL;
  if (raw != NULL && !is_analysed_later)
    queries = pg_analyze_and_rewrite_fixedparams(raw, text, types, count, NULL);

  // The queries are added afterwards, because CompleteCachedPlan() would look up the statement that
  // an EXECUTE names, which may not be there yet.
  const CommandTag tag = raw == NULL ? CMDTAG_UNKNOWN : CreateCommandTag(raw->stmt);
  CachedPlanSource* source = CreateCachedPlan(raw, text, tag);
  CompleteCachedPlan(source, NIL, NULL, types, count, NULL, NULL, CURSOR_OPT_PARALLEL_OK, true);
  const MemoryContext before = MemoryContextSwitchTo(source->query_context);
  source->query_list = copyObjectImpl(queries);
  MemoryContextSwitchTo(source->context);
  source->resultDesc = take_columns(entry);
  MemoryContextSwitchTo(before);
  source->is_valid = !is_analysed_later;
  StorePreparedStatement(name, source, place != NOT_FROM_SQL);
}
