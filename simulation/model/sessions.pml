/* Local sessions: does a client see one PostgreSQL, although two servers run its requests?
 *
 * There is one session of the pool, with its router, and two clients that take turns in it. Each unit
 * also runs in `single`, which is the client's session on one PostgreSQL. The server that answers must
 * then be in the same state.
 *
 * A state has one bit for each value, and a set of keys uses the same bits. A command flips its bit, so
 * that a command which is lost or runs twice shows.
 *
 * -DSTATEMENTS, -DTRANSACTIONS, -DSAVEPOINTS and -DLOCALS allow these commands, and -DHANDOVERS the second
 * client. -DREADS adds a commit of another node's client. All other names in #ifdef are mutants.
 */
#define SETTING   1                     /* SET: a rollback undoes it */
#define STATEMENT 2                     /* a prepared statement exists: a rollback leaves it */
#define LOCAL     4                     /* SET LOCAL */
#define START     8                     /* now() is the time of the client's BEGIN */
#define WRITTEN   16                    /* the transaction's own write */
#define ENTRIES   (SETTING | STATEMENT)

/* What the record of a transaction has for each of its levels. A mutant leaves one bit out. */
#ifndef UNRECORDED
#define UNRECORDED 0
#endif
#define RECORDED ((SETTING | LOCAL | START) & ~UNRECORDED)

/* `base`, with the values that `source` has for these keys. */
#define WITH(base, keys, source) (((base) & ~(keys)) | ((source) & (keys)))

mtype = { Read, Write, Set, SetLocal, Prepare, Begin, Savepoint, RollbackTo, Commit, Rollback };

typedef Session {
  byte values;
  byte depth;                           /* 1 in a transaction, 2 after a savepoint */
  byte at_begin, at_savepoint;
  byte reported                         /* a server reports the entries that differ from these */
}
Session single, primary, standby;
mtype unit;                             /* the request that the router holds */

byte pooled;                            /* pool: the client's entries, which it believes the session to have */
byte resting;                           /* pool: the other client's entries */

byte newest;                            /* router: the client's entries */
byte old_at_primary, old_at_standby;    /* router: the outdated keys */
Session record;                         /* router: the local transaction */
bool primary_busy, standby_busy;        /* router: an answer is outstanding */

/* The other node's commit. leases.pml shows that the lease and the wait for the replay give IS_FRESH. */
bool replayed, visible, acked, seen;
#define IS_FRESH (replayed || !(acked || seen))

hidden byte changed, handed;

/* ---- PostgreSQL and the module ---- */

inline end_transaction(s) {
  s.values = s.values & ENTRIES;
  s.depth = 0;
  s.at_begin = 0;
  s.at_savepoint = 0
}

inline roll_back(s) {
  s.values = (s.depth > 0 -> WITH(s.at_begin, STATEMENT, s.values) : s.values);
  end_transaction(s)
}

inline reset(s, entries) {
  end_transaction(s);
  s.values = entries;
  s.reported = 0
}

inline execute(s) {
  if
  :: (unit == Set) -> s.values = s.values ^ SETTING
  :: (unit == Prepare) -> s.values = s.values ^ STATEMENT
  :: (unit == SetLocal && s.depth > 0) -> s.values = s.values ^ LOCAL
  :: (unit == Write && s.depth > 0) -> s.values = s.values | WRITTEN
  :: (unit == Begin && s.depth == 0) ->
     s.depth = 1;
     s.at_begin = s.values & SETTING;
     s.values = s.values | START
  :: (unit == Savepoint && s.depth == 1) ->
     s.depth = 2;
     s.at_savepoint = s.values & ~STATEMENT
  :: (unit == RollbackTo && s.depth == 2) -> s.values = WITH(s.at_savepoint, STATEMENT, s.values)
  :: (unit == Commit) -> end_transaction(s)
  :: (unit == Rollback) -> roll_back(s)
  :: else
  fi
}

inline restore(s, keys, source) {
#ifndef KEEPS_REPORTED
  s.reported = WITH(s.reported, keys, source);
#endif
  s.values = WITH(s.values, keys, source)
}

inline report(s) {
  changed = (s.values ^ s.reported) & ENTRIES;
  s.reported = s.values & ENTRIES
}

inline resume(s) {
  if
  :: (record.depth > 0) ->
#ifdef NO_SAVEPOINTS
     s.depth = 1;
#else
     s.depth = record.depth;
#endif
     s.at_begin = s.values & SETTING;
     s.at_savepoint = record.at_savepoint;
     s.values = WITH(s.values, RECORDED, record.values)
  :: else
  fi
}

/* The client gets the answer of this server. */
inline compare(s, has_commit) {
  execute(single);
  assert(s.depth == single.depth);
  assert(s.values == single.values);
  if
  :: (unit == Read) ->
     assert(has_commit || !acked);
     assert(has_commit || !seen);
     seen = has_commit
  :: else
  fi;
  unit = 0
}

/* ---- A unit on the standby ---- */

#ifdef IGNORES_BUSY_PRIMARY
#define PRIMARY_IS_IDLE (primary.depth == 0)
#elif defined(MOVES_BACK)
#define PRIMARY_IS_IDLE (!primary_busy)
#else
#define PRIMARY_IS_IDLE (!primary_busy && primary.depth == 0)
#endif
#ifdef IGNORES_BUSY_STANDBY
#define STANDBY_IS_IDLE true
#else
#define STANDBY_IS_IDLE (!standby_busy)
#endif
#ifdef WAITS_ONLY_AT_BEGIN
#define HAS_WAITED (IS_FRESH || record.depth > 0)
#else
#define HAS_WAITED IS_FRESH
#endif
#define MAY_TRY (unit != 0 && PRIMARY_IS_IDLE && STANDBY_IS_IDLE && HAS_WAITED)

inline try_on_standby() {
#ifndef NO_STANDBY_CATCH_UP
  restore(standby, old_at_standby, newest);
#endif
  old_at_standby = 0;
  resume(standby);
  execute(standby)
}

inline take_record() {
  record.depth = standby.depth;
  record.values = (standby.depth > 0 -> standby.values & RECORDED : 0);
  record.at_savepoint = standby.at_savepoint & RECORDED
}

inline accept_unit() {
  compare(standby, replayed);
  take_record();
#ifdef REPORTS_BEFORE_ROLLBACK
  report(standby);
  roll_back(standby);
#else
#ifndef STAYS_OPEN
  roll_back(standby);
#endif
  report(standby);
#endif
  assert(standby.depth == 0);
#ifndef POOL_NOT_TOLD
  pooled = WITH(pooled, changed, standby.reported);
#endif
#ifndef ACCEPTED_NOT_OUTDATED
  old_at_primary = old_at_primary | changed;
#endif
  newest = WITH(newest, changed, standby.reported)
}

/* The unit is refused, fails or is late. Its report comes at any later time, or never. */
inline give_up_unit() {
#ifdef RECORD_FROM_AFTER
  take_record();
#endif
  roll_back(standby);
  standby_busy = true
}

inline drop_report() {
  report(standby);
#ifndef DROPPED_NOT_OUTDATED
  old_at_standby = old_at_standby | changed;
#endif
  standby_busy = false
}

inline lose_standby() {
  reset(standby, 0);
#ifndef NEW_STANDBY_NOT_OUTDATED
  old_at_standby = ENTRIES;
#endif
  standby_busy = false
}

/* ---- A unit at the primary ---- */

#ifdef MOVE_DOES_NOT_WAIT
#define PRIMARY_HAS_SHOWN (visible || !seen || record.depth > 0)
#else
#define PRIMARY_HAS_SHOWN (visible || !seen)
#endif

inline catch_up() {
#ifndef NO_PRIMARY_CATCH_UP
  restore(primary, old_at_primary, newest);
#endif
  old_at_primary = 0
}

inline run_at_primary() {
#ifdef RESUMES_FIRST
  resume(primary);
  catch_up();
#else
  catch_up();
  resume(primary);
#endif
  reset(record, 0);
  execute(primary);
  compare(primary, visible);
  primary_busy = true
}

/* The primary reports only at the end of a transaction. */
inline hear_primary() {
  if
  :: (primary.depth == 0) ->
     report(primary);
#ifndef REPORTED_NOT_OUTDATED
     old_at_standby = old_at_standby | changed;
#endif
     newest = WITH(newest, changed, primary.values);
     pooled = WITH(pooled, changed, primary.values)
  :: else
  fi;
  primary_busy = false
}

/* ---- The pool ---- */

#define IS_RESTING (unit == 0 && !primary_busy && single.depth == 0)

inline hand_over() {
  handed = pooled ^ resting;
  restore(primary, handed, resting);
#ifdef ADDS_OLD_CLIENTS_VALUES
  catch_up();
#endif
  newest = WITH(newest, handed, resting);
#ifdef ADDS_NOTHING
  old_at_primary = 0;
#elif defined(ADDS_NO_REMOVALS)
  old_at_primary = old_at_primary & (newest | SETTING);
#endif
  catch_up();
#ifndef HANDED_NOT_OUTDATED
  old_at_standby = old_at_standby | handed;
#endif
  assert(pooled == single.values);
  single.values = resting;
  resting = pooled;
  pooled = single.values
}

inline open_new_session() {
  reset(primary, 0);
  restore(primary, ENTRIES, pooled);
  reset(standby, 0);
  reset(record, 0);
  newest = pooled;
  old_at_primary = 0;
  old_at_standby = ENTRIES;
  primary_busy = false;
  standby_busy = false
}

/* A new client takes its place. */
inline end_client() {
  reset(single, 0);
  unit = 0;
  pooled = 0;
  open_new_session()
}

active proctype Router() {
end:
  do
  :: atomic { (unit == 0) ->
       if
       :: unit = Read
       :: unit = Set
#ifdef STATEMENTS
       :: unit = Prepare
#endif
#ifdef TRANSACTIONS
       :: unit = Begin
       :: unit = Write
       :: unit = Commit
       :: unit = Rollback
#endif
#ifdef SAVEPOINTS
       :: unit = Savepoint
       :: unit = RollbackTo
#endif
#ifdef LOCALS
       :: unit = SetLocal
#endif
       fi
     }
  :: d_step { (MAY_TRY && unit != Write) ->
       try_on_standby();
       accept_unit()
     }
  :: d_step { MAY_TRY ->
       try_on_standby();
       give_up_unit()
     }
  :: d_step { standby_busy -> drop_report() }
  :: d_step { lose_standby() }
  :: d_step { (unit != 0 && PRIMARY_HAS_SHOWN) -> run_at_primary() }
  :: d_step { primary_busy -> hear_primary() }
#ifdef HANDOVERS
  :: d_step { IS_RESTING -> hand_over() }
#endif

  /* The resume fails at the primary. */
  :: d_step { (unit != 0 && record.depth > 0) ->
#ifdef OUTLASTS_FAILED_RESUME
       reset(record, 0);
       run_at_primary()
#else
       end_client()
#endif
     }

  /* The primary's session is lost. */
  :: d_step { IS_RESTING -> open_new_session() }
  :: d_step { !IS_RESTING -> end_client() }
#ifdef OUTLASTS_LOST_SESSION
  :: d_step { (record.depth > 0) -> open_new_session() }
#endif

#ifdef READS
  :: replayed = true
  :: visible = true
  :: acked = visible
#endif
  od
}
