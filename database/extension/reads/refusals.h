// Watches a unit on the standby, and refuses what could differ from the primary.
#pragma once

#include "database/messages.h"

// It says which server answers a statement.
#define SERVER_SETTING "fluxpg.server"

// How much a unit may do. Each allows all that those before it do.
typedef enum {
  SCOPE_NOTHING,   // the standby has not replayed enough, or has had no handover
  SCOPE_QUERIES,   // the servers agree about the present settings, but perhaps not about others
  SCOPE_SETTINGS,  // and transactions; but this session may lack some of the client's entries
  SCOPE_ALL,
} Scope;

void refusals_begin_session(void);

// Must be told of each message that PostgreSQL sends.
void refusals_follow_message(char type, bool is_muted);

// Forgets the last unit's refusal.
void set_scope(Scope scope);
Scope present_scope(void);

// `reason` is "code: sentence", or NULL for no refusal. Only the second raises an error.
void note_refusal(const char* reason);
void refuse_for(const char* reason);

// The first reason since set_scope(), or NULL.
const char* present_refusal(void);
