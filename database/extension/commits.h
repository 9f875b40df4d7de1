// Keeps every session from building on a commit that the standbys have not confirmed.
#pragma once

#include "access/xlogdefs.h"

// What another part does around each commit that has something to write, however that comes about.
typedef struct {
  // May be NULL. The commit can still fail.
  void (*before)(void);
  // Must raise no error. `end` is that of the commit's record, or 0 if the commit has failed. Other
  // sessions see all of it by now. The client has not been told yet, and no signal can make it
  // think that the commit has failed.
  void (*after)(XLogRecPtr end);
} CommitHooks;

void add_commit_hooks(CommitHooks hooks);

void commits_load(void);
void commits_start_server(void);
void commits_begin_session(void);

// True once the postmaster has begun to end all sessions, or is dead.
bool server_is_stopping(void);
