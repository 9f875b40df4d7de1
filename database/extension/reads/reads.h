// What the parts of local reads call of each other. docs/internals/protocols/local-reads.md describes the protocol and the messages.
#pragma once

#include "../pool/pool.h"
#include "access/xlogdefs.h"
#include "storage/condition_variable.h"
#include "storage/spin.h"

#define SERVER_SETTING "fluxpg.server"
#define MOST_HOLDERS 32
#define MILLISECOND INT64CONST(1000)  // times are in microseconds
#define LEASE (FLUXPG_LEASE_MS * MILLISECOND)
#define LATE (400 * MILLISECOND)

typedef struct {
  pg_atomic_uint64 committing;  // the flushed position when its commit began, until that is visible; otherwise 0
  // Of a WAL sender:
  pg_atomic_uint64 receiver;  // the random number of its standby's WAL receiver; 0: it has sent none
  pg_atomic_uint64 flushed;
  char name[NAMEDATALEN];
} Process;

typedef struct {
  int64 until;
  uint64 receiver;
  int sender;
} Lease;

typedef struct {
  char name[NAMEDATALEN];
  Lease lease;
  int64 barred_until, barred_for;
} Holder;

// The same memory in all processes of a server. The holders outlast the restart after a crashed session.
typedef struct {
  slock_t lock;  // of the holders
  Holder holders[MOST_HOLDERS];
  ConditionVariable progress;          // a standby has flushed more
  pg_atomic_uint64 last_lease_ends;    // of this server's
  pg_atomic_uint64 old_leases_end;     // of an earlier primary's
  pg_atomic_uint32 unflushed_commits;  // that are under way
  pg_atomic_uint64 unflushed_end;      // of the others
  pg_atomic_uint64 own_receiver;       // the number of this standby's WAL receiver; 0: it has none
  Process processes[];
} Leases;

// streams.c
extern Leases* leases;
extern bool gives_leases;
int64 boot_time(void);
Process* own_process(void);
void note_progress_of_standby(const Port* port);

// grants.c
void grants_begin_session(void);

// waits.c
void raise_to(pg_atomic_uint64* value, uint64 least);
bool has_flushed(const Lease* lease, XLogRecPtr position);
XLogRecPtr shown_position(void);

// functions.c
void functions_begin_session(void);
bool may_run_here(Oid function);

// sameness.c
bool is_compared(const Setting* setting);
uint64 digest_of_settings(bool may_differ);

// sessions.c
void report_read(char verdict, XLogRecPtr shown, uint64 digest);

// standby.c
void standby_begin_session(void);
void refuse(const char* what);

// tickets.c
void tickets_report(void);
bool tickets_admit(Port* port);
