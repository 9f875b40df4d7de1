// Moves what currval() and lastval() answer.
#pragma once

#include "lib/stringinfo.h"

void sequences_begin_session(void);

// Reports the entries KEY_SEQUENCES that have changed. False if a value could not be read yet.
bool sequences_report(void);

void sequences_clear(void);

// `number` is what follows KEY_SEQUENCES in the key. With NULL, the client has no such entry.
void sequences_restore(const char* number, StringInfo entry);
