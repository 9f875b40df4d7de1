// Moves a client's settings.
#pragma once

#include "lib/stringinfo.h"

void settings_begin_session(void);

// Must be told of each message that PostgreSQL sends.
void settings_follow_message(char type);

// Grows whenever a setting may have changed. While it stays, none has, except by a reload.
uint64 settings_version(void);
// For a change that passes no hook.
void settings_note_change(void);

// Reports the entry KEY_SETTINGS if it has changed. False if it is too large for that.
bool settings_report(void);

// For a client that has no settings yet, and for a session without a client.
void settings_clear(void);

// For the entry of another client, and for a newer one of the present client.
void settings_restore(StringInfo state);
void settings_update(StringInfo state);

// After a handover: tells the client each value that differs from what it was told last.
void settings_tell_client(void);
