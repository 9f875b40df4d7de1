// Writes and reads the value of an entry KEY_STATEMENT:
//
//   whether its text was read with standard_conforming_strings (1)
//   the place of its PREPARE in the text (4), or NOT_FROM_SQL
//   the text
//   the number of parameters (4), and the type of each (4)
//   the number of columns (4), or NO_ROWS; and of each the name, type (4), modifier (4) and
//   collation (4)
//   how each column is stored: its length (2), whether by value (1), its alignment (1) and its
//   storage (1)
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
#include "utils/guc.h"

#include "database/extension/common/connection.h"
#include "database/extension/common/majors.h"
#include "database/extension/pool/formats/statement_entry.h"
#include "database/messages.h"

#define NOT_FROM_SQL (-1)
#define NO_ROWS (-1)

void put_columns(StringInfo entry, TupleDesc columns) {
  pq_sendint32(entry, columns == NULL ? NO_ROWS : columns->natts);
  for (int i = 0; columns != NULL && i < columns->natts; i++) {
    const FormData_pg_attribute* column = TupleDescAttr(columns, i);
    put_text(entry, NameStr(column->attname));
    pq_sendint32(entry, column->atttypid);
    pq_sendint32(entry, column->atttypmod);
    pq_sendint32(entry, column->attcollation);
  }
  for (int i = 0; columns != NULL && i < columns->natts; i++) {
    const FormData_pg_attribute* column = TupleDescAttr(columns, i);
    pq_sendint16(entry, column->attlen);
    pq_sendbyte(entry, column->attbyval);
    pq_sendbyte(entry, column->attalign);
    pq_sendbyte(entry, column->attstorage);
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
  const int level_before = client_min_messages;
  standard_conforming_strings = has_conforming_strings;
  // The client has had the parser's warnings before.
  client_min_messages = ERROR;
  List* statements = raw_parser(text, RAW_PARSE_DEFAULT);
  standard_conforming_strings = before;
  client_min_messages = level_before;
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

static void take_storage(Form_pg_attribute column, StringInfo entry) {
  column->attlen = (int16)pq_getmsgint(entry, 2);
  column->attbyval = pq_getmsgbyte(entry);
  column->attalign = (char)pq_getmsgbyte(entry);
  column->attstorage = (char)pq_getmsgbyte(entry);
}

TupleDesc take_columns(StringInfo entry) {
  const int count = (int)pq_getmsgint(entry, 4);
  if (count < 0 || count > MaxTupleAttributeNumber)
    return NULL;
  TupleDesc columns = CreateTemplateTupleDesc(count);
  for (int i = 0; i < count; i++) {
    // This fills in the other fields, and reads no catalog.
    TupleDescInitBuiltinEntry(columns, (AttrNumber)(i + 1), pq_getmsgrawstring(entry), TEXTOID, -1,
                              0);
    Form_pg_attribute column = TupleDescAttr(columns, i);
    column->atttypid = pq_getmsgint(entry, 4);
    column->atttypmod = (int32)pq_getmsgint(entry, 4);
    column->attcollation = pq_getmsgint(entry, 4);
  }
  for (int i = 0; i < count; i++) {
    take_storage(TupleDescAttr(columns, i), entry);
    finish_column(columns, i);
  }
  return columns;
}

// The hooks of extensions may read the catalogs, so they are left out after an error.
static List* analyse_utility(RawStmt* raw, const char* text, const Oid* types, int count) {
  if (IsTransactionState())
    return pg_analyze_and_rewrite_fixedparams(raw, text, types, count, NULL);
  return list_make1(transformTopLevelStmt(make_parsestate(NULL), raw));
}

void prepare_from_entry(const char* name, StringInfo entry) {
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
    queries = analyse_utility(raw, text, types, count);

  // It is made as an empty statement, and filled afterwards. CompleteCachedPlan() would read the
  // catalogs, and look up the statement that an EXECUTE names, which may not be there yet.
  const CommandTag tag = raw == NULL ? CMDTAG_UNKNOWN : CreateCommandTag(raw->stmt);
  CachedPlanSource* source = CreateCachedPlan(NULL, text, tag);
  CompleteCachedPlan(source, NIL, NULL, types, count, NULL, NULL, CURSOR_OPT_PARALLEL_OK, true);
  const MemoryContext before = MemoryContextSwitchTo(source->query_context);
  source->query_list = copyObjectImpl(queries);
  MemoryContextSwitchTo(source->context);
  source->raw_parse_tree = copyObjectImpl(raw);
  source->resultDesc = take_columns(entry);
  MemoryContextSwitchTo(before);
  source->is_valid = !is_analysed_later;
  StorePreparedStatement(name, source, place != NOT_FROM_SQL);
}
