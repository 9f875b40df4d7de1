// Notes when a session has done something that no handover can undo.
//
// A definition may leave traces, such as a temporary schema or a library.
#include <postgres.h>

#include "database/extension/common/hooks.h"
#include "database/extension/pool/reuse.h"

static bool has_defined;

bool is_spent(void) {
  return has_defined;
}

static void around_utility(Utility* utility) {
  if (utility->defines)
    has_defined = true;
  run_utility(utility);
}

void reuse_begin_session(void) {
  add_hooks((Hooks){.around_utility = around_utility});
}
