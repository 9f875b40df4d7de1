// Small tools for texts: those of a client's state, and those that PostgreSQL's own functions list.
#include "pool.h"

#include "executor/executor.h"
#include "funcapi.h"
#include "utils/builtins.h"

// Unlike pq_sendstring, this does not depend on the client's encoding.
void put_text(StringInfo to, const char* text) { appendBinaryStringInfo(to, text, (int)strlen(text) + 1); }

// The first column of a function without arguments. No hook, statistic or right applies, as they would to a query.
List* texts_from(Oid function) {
  need_transaction();
  FmgrInfo info;
  fmgr_info(function, &info);
  ReturnSetInfo set = {
      .type = T_ReturnSetInfo, .econtext = CreateStandaloneExprContext(), .allowedModes = SFRM_ValuePerCall | SFRM_Materialize};
  LOCAL_FCINFO(call, 0);
  InitFunctionCallInfoData(*call, &info, 0, InvalidOid, NULL, (Node*)&set);
  List* texts = NIL;
  for (Datum next = FunctionCallInvoke(call); set.isDone == ExprMultipleResult; next = FunctionCallInvoke(call))
    texts = lappend(texts, TextDatumGetCString(next));
  if (set.setResult != NULL) {
    TupleTableSlot* row = MakeSingleTupleTableSlot(set.setDesc, &TTSOpsMinimalTuple);
    bool is_null;
    while (tuplestore_gettupleslot(set.setResult, true, false, row))
      texts = lappend(texts, TextDatumGetCString(slot_getattr(row, 1, &is_null)));
    ExecDropSingleTupleTableSlot(row);
    tuplestore_end(set.setResult);
  }
  FreeExprContext(set.econtext, true);
  return texts;
}
