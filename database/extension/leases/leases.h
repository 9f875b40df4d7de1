// What all processes of a server know of the standbys' leases, and of earlier primaries' leases.
#pragma once

#include <fluxpg/contract.h>

#include "access/xlogdefs.h"
#include "port/atomics.h"
#include "storage/condition_variable.h"
#include "storage/spin.h"

// All times are microseconds of boot_time().
#define MILLISECOND INT64CONST(1000)
#define LEASE_LASTS (FLUXPG_LEASE_MS * MILLISECOND)
// A standby that takes this long to flush a record is too slow for a lease.
#define LATE_AFTER (400 * MILLISECOND)

// More than the 100 instances of Flux. A standby without a place sends its reads to the primary.
#define MOST_HOLDERS 104

// A lease holds for one stream of WAL, and so for one WAL receiver and one WAL sender.
typedef struct {
  int64 until;
  uint64 receiver;  // its random number
  int sender;       // the index of its process
} Lease;

// A standby that has, or lately had, a lease.
typedef struct {
  char name[NAMEDATALEN];
  Lease lease;
  int64 barred_until;
  int64 barred_for;  // the last time; 0 if it never was
} Holder;

// Each process writes only its own.
typedef struct {
  // Of a session: the flushed position when its commit began, until that is visible; otherwise 0.
  pg_atomic_uint64 committing;

  // Of a WAL sender: the number of its standby's WAL receiver, or 0 if that has sent none; how far
  // it has flushed; and its name.
  pg_atomic_uint64 receiver;
  pg_atomic_uint64 flushed;
  char name[NAMEDATALEN];
} Process;

typedef struct {
  // These outlast the restart after a crashed session, as the leases do.
  Holder holders[MOST_HOLDERS];
  pg_atomic_uint64 last_lease_ends;         // of those that this server has given
  pg_atomic_uint64 old_leases_end;          // of those that an earlier primary may have given
  pg_atomic_uint64 old_primary_lease_ends;  // of the one that it may have had itself

  slock_t lock;                // of the holders
  ConditionVariable progress;  // a standby has flushed more

  // Commits that do not wait for their flush: how many are under way, and where the others end.
  pg_atomic_uint32 unflushed_commits;
  pg_atomic_uint64 unflushed_end;

  // On a standby: the number of its WAL receiver, or 0 if it has none.
  pg_atomic_uint64 own_receiver;

  Process processes[FLEXIBLE_ARRAY_MEMBER];
} Leases;

extern Leases* leases;

// True on a node with LOCAL_READS=on.
extern bool gives_leases;

void leases_start_server(void);
void leases_reset_after_crash(void);

int64 boot_time(void);
Process* own_process(void);

// Makes the value at least that large.
void raise_to(pg_atomic_uint64* value, uint64 least);

// True if the stream of this lease still runs, and its standby has flushed that much.
bool holder_has_flushed(const Lease* lease, XLogRecPtr position);

// Returns a position that covers every commit which is visible on this primary. A standby that has
// replayed it cannot return older rows.
XLogRecPtr shown_position(void);
