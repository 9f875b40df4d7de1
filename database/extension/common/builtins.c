// Reaches the state of a session that PostgreSQL shows only through its built-in functions.
#include <postgres.h>

#include <sys/mman.h>
#include <unistd.h>

#include "access/xact.h"
#include "executor/executor.h"
#include "funcapi.h"
#include "utils/builtins.h"
#include "utils/fmgrtab.h"

#include "database/extension/common/builtins.h"

// Built-in functions have no hook. Their table is read-only, but each process may change its own
// copy of it.
void replace_builtin(Oid function, PGFunction ours) {
  const FmgrBuiltin* builtin = &fmgr_builtins[fmgr_builtin_oid_index[function]];
  Assert(builtin->foid == function);
  volatile PGFunction* entry = (PGFunction*)&builtin->func;
  if (*entry == ours)
    return;

  const uintptr_t page_size = sysconf(_SC_PAGESIZE);
  char* page = (char*)entry - (uintptr_t)entry % page_size;
  if (mprotect(page, page_size, PROT_READ | PROT_WRITE) != 0)
    elog(ERROR, "a built-in function cannot be replaced: %m");
  *entry = ours;
}

static List* texts_from_store(Tuplestorestate* store, TupleDesc columns) {
  List* texts = NIL;
  TupleTableSlot* row = MakeSingleTupleTableSlot(columns, &TTSOpsMinimalTuple);
  while (tuplestore_gettupleslot(store, true, false, row)) {
    bool is_null;
    const Datum value = slot_getattr(row, 1, &is_null);
    Assert(!is_null);
    texts = lappend(texts, TextDatumGetCString(value));
  }
  ExecDropSingleTupleTableSlot(row);
  return texts;
}

List* texts_from_builtin(Oid function) {
  Assert(IsTransactionState());
  FmgrInfo info;
  fmgr_info(function, &info);
  ReturnSetInfo set = {
      .type = T_ReturnSetInfo,
      .econtext = CreateStandaloneExprContext(),
      .allowedModes = SFRM_ValuePerCall | SFRM_Materialize,
  };
  LOCAL_FCINFO(call, 0);
  InitFunctionCallInfoData(*call, &info, 0, InvalidOid, NULL, (Node*)&set);

  // A function returns either one value for each call, or all its rows at once.
  List* texts = NIL;
  Datum value = FunctionCallInvoke(call);
  while (set.isDone == ExprMultipleResult) {
    texts = lappend(texts, TextDatumGetCString(value));
    value = FunctionCallInvoke(call);
  }
  if (set.setResult != NULL) {
    texts = texts_from_store(set.setResult, set.setDesc);
    tuplestore_end(set.setResult);
  }
  FreeExprContext(set.econtext, true);
  return texts;
}
