/* Local reads: does a standby with a lease ever answer with an old value?
 *
 * This is "Never stale" of docs/internals/protocols/local-reads.md, with one primary, one holder, and one
 * client of the holder's node. A position counts records, and a set of commits has one bit for each.
 * Timers count down to 0. Any step may come late or never, which delays or loses a message.
 *
 * Each commit also changes the catalogs. The primary's sessions see its rows first, and keep their cached
 * catalogs until the commit has announced its changes.
 *
 * The quorum consists of other standbys. After a failover the old primary runs on, and the holder
 * still follows it.
 *
 * -DSTANDBY_RESTARTS, -DPRIMARY_RESTARTS and -DFAILOVER allow that fault once. -DASYNC
 * allows asynchronous commits. With -DLOGINS the first commit changes a password, and the client logs in
 * instead of reading. With -DOWN_LEASE the leases are the old primary's own, and the client reads there.
 * All other names in #ifdef are mutants.
 */
#ifndef LEASE
#define LEASE 2                         /* ticks */
#endif
#ifndef ASKS
#define ASKS 2
#endif
#ifndef COMMITS
#define COMMITS 1
#endif

#define MAX(a,b)  ((a) > (b) -> (a) : (b))
#define DOWN(t)   t = ((t) > 0 -> (t) - 1 : 0)
#define BIT(c)    (1 << (c))
#define NEW_BIT   BIT(COMMITS)          /* the new primary's commit */

mtype = { Sent, Written, Confirmed, Listed, Placed, Answered, Visible, VisibleAsync, Announced, Waiting, Over };

typedef Ask {
  mtype stage;
  byte usable, listed;                  /* timers: since the router asked, and since the primary noted the time */
  byte record, position, number;
  byte shown_since                      /* what the primary has shown since the router asked */
}
typedef Commit {
  mtype stage;
  byte record;
  byte left, waited                     /* the expiry that it has read, and the ticks that it has waited */
}
Ask ask[ASKS];
Commit commit[COMMITS];

byte wal, quorum;                       /* primary: the end of its WAL, and what a quorum has confirmed */
byte durable;                           /* primary: what it has flushed. It sends no more than that */
byte holder, pause;                     /* primary's timers: the holder's lease, and the wait after a start */
byte visible, announced, acked;         /* sets of commits */
bool restarted;

bool promoted;                          /* the new primary */
byte fork, new_pause, new_visible;

byte disk, flushed, replayed;           /* standby: `flushed` is what it knows of its disk */
byte receiver = 1;

byte lease, lease_position, lease_number;   /* router */
byte primary_showed, standby_showed;
byte seen;                              /* the client's set of commits */

hidden byte i, j, set;

/* A quorum that has elected a new primary flushes nothing more. */
#define CAN_CONFIRM(record) (!promoted || (record) <= fork)

inline commits_up_to(position) {
  set = 0;
  for (i : 0 .. COMMITS - 1) {
    if :: (commit[i].record > 0 && commit[i].record <= position) -> set = set | BIT(i) :: else fi
  }
}

/* ---- A lease ---- */

#ifdef NO_QUORUM
#define QUORUM_HAS(record) true
#else
#define QUORUM_HAS(record) CAN_CONFIRM(record)
#endif
#ifdef NO_OWN_FLUSH
#define STANDBY_HAS(record) true
#else
#define STANDBY_HAS(record) (disk >= (record))
#endif

#define A ask[_pid]
active [ASKS] proctype Lease() {
end:
  do
  :: d_step { (A.stage == 0 && (_pid == 0 || ask[MAX(_pid, 1) - 1].stage != 0)) -> A.stage = Sent; A.usable = LEASE }
  :: d_step { (A.stage == Sent) -> A.stage = Written; A.listed = LEASE; wal++; A.record = wal;
#ifndef GRANT_DOES_NOT_FLUSH
       durable = wal
#endif
     }
  :: d_step { (A.stage == Written && STANDBY_HAS(A.record) && QUORUM_HAS(A.record)) ->
       A.stage = Confirmed; A.number = receiver;
#ifndef NO_QUORUM
       quorum = MAX(quorum, A.record);
#endif
#ifdef POSITION_FIRST
       A.position = durable
#endif
     }
  :: d_step { (A.stage == Confirmed) -> A.stage = Listed;
#ifdef SHORTENS
       holder = A.listed
#else
       holder = MAX(holder, A.listed)
#endif
     }
  :: d_step { (A.stage == Listed) ->
#ifndef POSITION_FIRST
       A.position = durable;
#endif
#ifdef NUMBER_LAST
       A.stage = Placed }
  :: d_step { (A.stage == Placed) -> A.number = receiver;
#endif
       A.stage = Answered }
  :: d_step { (A.stage == Answered) ->
#ifdef TIMED_FROM_ANSWER
       A.usable = LEASE;
#endif
       lease = A.usable; lease_position = A.position; lease_number = A.number;
       primary_showed = A.shown_since;  /* the flush of the empty record covers what was shown before */
       A.shown_since = 0;
       A.stage = Over; A.usable = 0; A.position = 0; A.number = 0;
#ifndef FAILOVER
       A.listed = 0; A.record = 0       /* only a new primary needs them */
#endif
     }
  od
}

/* ---- A commit ---- */

#ifdef FOLLOWS_RENEWALS
#define EXPIRED(c) (holder == 0)
#else
#define EXPIRED(c) (commit[c].left == 0)
#endif

#if defined(LOGINS) && !defined(ROLE_COMMIT_IS_ASYNC)
#define WAITS_ANYWAY (ME == 0)
#else
#define WAITS_ANYWAY false
#endif

#define ME (_pid - ASKS)
#define C  commit[ME]
active [COMMITS] proctype Committer() {
end:
  do
  :: d_step { (C.stage == 0 && pause == 0 && (ME == 0 || commit[MAX(ME, 1) - 1].stage != 0)) ->
       C.stage = Written; wal++; C.record = wal }
#ifdef ASYNC
  :: d_step { (C.stage == Written && !WAITS_ANYWAY) -> C.stage = VisibleAsync; visible = visible | BIT(ME) }
  :: d_step { (C.stage == VisibleAsync) -> C.stage = Over; announced = announced | BIT(ME);
#ifdef ROLE_COMMIT_IS_ASYNC
       acked = acked | BIT(ME)
#endif
     }
  /* A change of a role with synchronous_commit=off waits for the holder, but not for a quorum. */
  :: d_step { (C.stage == Written && WAITS_ANYWAY) ->
#ifndef ROLE_COMMIT_NOT_FLUSHED
       durable = MAX(durable, C.record);
#endif
       C.stage = Visible;
       visible = visible | BIT(ME)
     }
#endif
  :: d_step { (C.stage == Written && durable >= C.record && CAN_CONFIRM(C.record)) ->
       C.stage = Visible; quorum = MAX(quorum, C.record); visible = visible | BIT(ME) }
  :: d_step { (C.stage == Visible) -> C.stage = Announced;
#ifndef WAITS_BEFORE_ANNOUNCING
       announced = announced | BIT(ME)
#endif
     }
  :: d_step { (C.stage == Announced) -> C.stage = Waiting;
#ifndef NO_WAIT
       C.left = holder
#endif
     }
  :: d_step { (C.stage == Waiting && (disk >= C.record || EXPIRED(ME))) ->
       C.stage = Over; C.left = 0; C.waited = 0; announced = announced | BIT(ME); acked = acked | BIT(ME) }
  od
}

/* ---- Time, the standby and the faults ---- */

inline tick() {
  DOWN(holder); DOWN(pause); DOWN(new_pause); DOWN(lease);
  for (i : 0 .. ASKS - 1) { DOWN(ask[i].usable); DOWN(ask[i].listed) }
  for (i : 0 .. COMMITS - 1) {
    if
    :: (commit[i].stage == Waiting) ->
       DOWN(commit[i].left); commit[i].waited++;
       assert(commit[i].waited <= LEASE);
       assert(announced & BIT(i))
    :: else
    fi
  }
  if :: (lease == 0) -> lease_position = 0; lease_number = 0 :: else fi
}

/* A commit whose wait has ended goes on before the next tick. There are at most two commits. */
#define DUE(c) (commit[c].stage == Waiting && EXPIRED(c))

/* Recovery makes every flushed commit visible, and loses the others. Their clients get no answer. */
inline restart_primary() {
  restarted = true; holder = 0;
#ifndef NO_PAUSE_AT_START
  pause = LEASE;
#endif
  wal = durable;
  commits_up_to(wal); visible = set; announced = set;
  seen = seen & (set | NEW_BIT);        /* one PostgreSQL loses an unflushed commit, too */
  for (i : 0 .. COMMITS - 1) {
    if :: (commit[i].record > wal) -> commit[i].record = 0 :: else fi;
    if :: (commit[i].stage != 0) -> commit[i].stage = Over; commit[i].left = 0; commit[i].waited = 0 :: else fi
  }
  for (i : 0 .. ASKS - 1) {
    if :: (ask[i].record > 0 && ask[i].stage != Answered) -> ask[i].stage = Over :: else fi
  }
}

/* The new primary has replayed each empty record at the earliest time, which gives the shortest wait. */
inline promote() {
  promoted = true; fork = quorum;
  commits_up_to(fork); new_visible = set;
#ifndef NO_PAUSE_AT_PROMOTION
  for (i : 0 .. ASKS - 1) {
    if :: (ask[i].record <= fork) -> new_pause = MAX(new_pause, ask[i].listed) :: else fi
  }
#endif
  skip
}

#ifdef PAUSE_WHEN_VISIBLE
#define MAY_COMMIT true
#else
#define MAY_COMMIT (new_pause == 0)
#endif

active proctype World() {
end:
  do
  :: d_step { (!DUE(0) && !DUE(COMMITS - 1)) -> tick() }
  :: d_step { (durable < wal) -> durable++ }
  :: d_step { (flushed < durable) -> flushed++; disk = MAX(disk, flushed) }
  :: d_step { (replayed < disk) -> replayed++ }
#ifdef STANDBY_RESTARTS
  :: d_step { (receiver == 1) -> receiver = 2; flushed = 0; replayed = 0 }
#endif
#ifdef PRIMARY_RESTARTS
  :: d_step { (!restarted) -> restart_primary(); skip }
#endif
#ifdef FAILOVER
  :: d_step { (!promoted && quorum < durable) -> quorum++ }
  :: d_step { (!promoted) -> promote() }
  :: d_step { (promoted && MAY_COMMIT) -> new_visible = new_visible | NEW_BIT }
  :: d_step { ((new_visible & NEW_BIT) && new_pause == 0) -> acked = acked | NEW_BIT }
#endif
  od
}

/* ---- The client ---- */

#ifdef IGNORES_NUMBER
#define SAME_RECEIVER true
#else
#define SAME_RECEIVER (receiver == lease_number)
#endif
#ifdef IGNORES_FLUSHED
#define HAS_FLUSHED true
#else
#define HAS_FLUSHED (replayed >= flushed)
#endif
#ifdef IGNORES_SHOWN
#define HAS_SHOWN true
#else
#define HAS_SHOWN (replayed >= primary_showed)
#endif
#ifdef IGNORES_POSITION
#define HAS_POSITION true
#else
#define HAS_POSITION (replayed >= lease_position)
#endif
#ifdef GIVES_UP
#define HIDES(c) false
#elif defined(AWAITS_ONLY_ROWS)
#define HIDES(c) (commit[c].stage == Written && commit[c].record <= standby_showed)
#else
#define IS_UNANNOUNCED(c) (commit[c].stage == Written || commit[c].stage == Visible || commit[c].stage == VisibleAsync)
#define HIDES(c) (IS_UNANNOUNCED(c) && commit[c].record <= standby_showed)
#endif

#define MAY_READ      (lease > 0 && SAME_RECEIVER && HAS_FLUSHED && HAS_POSITION && HAS_SHOWN)
#define HIDES_NOTHING (!HIDES(0) && !HIDES(COMMITS - 1))

#ifdef OWN_LEASE

/* ---- A statement at the old primary ---- */

bool waits, has_evidence;
bool is_outdated;                       /* the new primary had acknowledged a commit when the statement arrived */
byte covered;                           /* the asks whose lease had not ended by then */
bool has_seen_key;

#define IS_CONFIRMED(a) (ask[a].stage != 0 && ask[a].stage != Sent && ask[a].stage != Written)
#define SERVES(a)       ((covered & BIT(a)) && IS_CONFIRMED(a))

/* The leader key is the old primary's until the promotion at the latest. */
active proctype Statement() {
end:
  do
  :: d_step { (!waits) ->
       waits = true; is_outdated = ((acked & NEW_BIT) != 0); has_evidence = (lease > 0);
#ifndef KEY_IS_A_LEASE
       has_seen_key = false;
#endif
       for (i : 0 .. ASKS - 1) {
         if :: (ask[i].record == 0 || ask[i].listed > 0) -> covered = covered | BIT(i) :: else fi
       }
       skip
     }
  :: d_step { (!promoted) -> has_seen_key = true }
  :: d_step { (waits && (has_evidence || has_seen_key || SERVES(0) || SERVES(ASKS - 1))) ->
       assert(!is_outdated);
       waits = false; has_evidence = false; covered = 0
     }
  od
}
#elif !defined(LOGINS)
inline note_shown(shown) {
  for (j : 0 .. ASKS - 1) {
    if :: (ask[j].stage != 0 && ask[j].stage != Over) -> ask[j].shown_since = MAX(ask[j].shown_since, shown) :: else fi
  }
  primary_showed = MAX(primary_showed, shown)
}

/* A read is one step. One that takes its snapshot later only sees more. */
active proctype Client() {
end:
  do
  :: d_step { MAY_READ ->
       commits_up_to(replayed);
       assert((acked & ~set) == 0);
       assert((seen & ~set) == 0);
       seen = set;
#ifdef SHOWN_LAGS                       /* the standby has applied a record, and not yet noted that */
       standby_showed = MAX(standby_showed, replayed - 1)
#else
       standby_showed = MAX(standby_showed, replayed)
#endif
     }
  :: d_step { HIDES_NOTHING ->
       assert(promoted || (seen & ~visible) == 0);
#ifndef WAITS_BEFORE_ANNOUNCING         /* that mutant must fail by its wait */
       commits_up_to(standby_showed);
       assert(promoted || (set & ~announced) == 0);
#endif
       seen = seen | visible;
       for (i : 0 .. COMMITS - 1) {
         if :: (visible & BIT(i)) -> note_shown(commit[i].record) :: else fi
       }
       skip
     }
  :: d_step { promoted ->
       seen = seen | new_visible;
       note_shown(fork + ((new_visible & NEW_BIT) != 0)) }
  od
}
#else

/* ---- A login ---- */

#define OLD 1
#define NEW 2
#define SECRET_IN(commits) (((commits) & BIT(0)) -> NEW : OLD)
#define STANDBYS_SECRET    ((commit[0].record > 0 && replayed >= commit[0].record) -> NEW : OLD)

#ifdef LOOK_UP_DOES_NOT_WAIT
#define MAY_LOOK_UP (lease > 0)
#else
#define MAY_LOOK_UP MAY_READ
#endif
#ifdef CHECK_DOES_NOT_WAIT
#define MAY_CHECK (lease > 0)
#else
#define MAY_CHECK MAY_READ
#endif
#ifdef STANDBY_CHECKS_ONCE
#define STANDBY_ACCEPTS (proved == STANDBYS_SECRET || logged_in)
#else
#define STANDBY_ACCEPTS (proved == STANDBYS_SECRET)
#endif
#ifdef PRIMARY_CHECKS_ONCE
#define PRIMARY_ACCEPTS (proved == SECRET_IN(announced) || logged_in)
#else
#define PRIMARY_ACCEPTS (proved == SECRET_IN(announced))
#endif

byte proved;                            /* the secret that the look-up has found, and the client has proved */
bool logged_in;

inline look_up(secret) {
  proved = secret;
  assert(proved >= SECRET_IN(acked))
}

/* The first check is that of the login, and each further one that of a statement. */
inline pass_check() {
  assert(proved != OLD || SECRET_IN(acked) == OLD);
  logged_in = true
}

/* A check that fails on the standby runs again at the primary, so only the primary ends the client. */
active proctype Login() {
end:
  do
  :: d_step { (!proved && MAY_LOOK_UP) ->
       look_up(STANDBYS_SECRET);
#ifndef LOOK_UP_NOT_SHOWN
       standby_showed = MAX(standby_showed, replayed)
#endif
     }
  :: d_step { (!proved && HIDES_NOTHING) -> look_up(SECRET_IN(announced)) }
  :: d_step { (proved && MAY_CHECK && STANDBY_ACCEPTS) -> pass_check() }
  :: d_step { (proved && HIDES_NOTHING && PRIMARY_ACCEPTS) -> pass_check() }
  :: d_step { (proved && HIDES_NOTHING && !PRIMARY_ACCEPTS) ->
       assert(proved == OLD);
       proved = 0;
       logged_in = false
     }
  :: d_step { (promoted && proved == SECRET_IN(new_visible)) -> pass_check() }
  od
}
#endif
