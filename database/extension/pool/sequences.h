// Moves what currval() and lastval() answer.
#pragma once

#include "lib/stringinfo.h"

void sequences_begin_session(void);

// Reports the entry KEY_SEQUENCES if it has changed. False if a value could not be read yet.
bool sequences_report(void);

// With NULL, the client has used no sequence.
void sequences_restore(StringInfo state);
