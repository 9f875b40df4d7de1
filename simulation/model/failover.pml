/* Failover on a verdict: does a new primary have every commit that a client was told is safe?
 * README.md explains the protocol, the assumptions and the mutants.
 *
 * There is one old primary and NS standbys. It acknowledges a commit when K of the standbys in its
 * synchronous_standby_names have flushed it.
 *
 * links    Any message may be late or lost, and none is impossible. Only a fence stops replication.
 * doubt    A standby may take the primary for dead at any moment, rightly or wrongly.
 * etcd     Each atomic block that touches a key is one transaction.
 * crash    All state is in etcd. After a crash another daemon takes the next step, or none does.
 * Patroni  The old primary may die or demote itself at any moment. It takes a missing leader key
 *          back. It changes its synchronous standbys in every order that Patroni's rules allow.
 * expiry   The leader key expires only after the old primary has stopped taking writes.
 *
 * These definitions add detail. Each one multiplies the states, so a configuration chooses:
 * WAL      A standby receives, flushes and replays in three steps. It restarts, and is rewound.
 * WAIT     The primary loses its standbys, and fluxpgd lets it go on. With STRICT it never goes on alone.
 * HANGS    Any Patroni may hang for any time, so the key also expires under a running primary.
 *          Voters first stop following, and the key is only taken if /sync was not written.
 * ABSENT   quorum + 1 promises are enough. The deletion names the old primary and the standbys
 *          without a promise as absent. They neither vote nor stand; with HANGS only for a while.
 * SICK     Liveness: the old primary never stops, and tells each candidate that it is the primary.
 * KEY_VOTE A standby also writes its vote into its member key, with the revision of /sync.
 * CLOSED   Liveness: standby 1 accepts no connections, and does not stand.
 */
#ifndef NS
#define NS 2              /* standbys: 2 or 4 */
#endif
#ifndef K
#define K 1               /* synchronous_node_count */
#endif
#ifndef COMMITS
#define COMMITS 2         /* commits that the old primary may write */
#endif
#ifndef REIGNS
#define REIGNS 2          /* it may take a deleted leader key back REIGNS-1 times */
#endif
#ifndef LISTED
#define LISTED ALL        /* set of the standbys in /sync at the start; the others only stream */
#endif
#ifndef DEAF
#define DEAF 0            /* liveness: 1 if the daemon of the last standby is dead */
#endif

#define BIT(x)     (1<<(x))
#define IN(s,x)    (((s)>>(x))&1)
#define SIZE(s)    (IN(s,0)+IN(s,1)+IN(s,2)+IN(s,3))
#define ALL        (BIT(NS)-1)
#define LEAST(a,b) ((a) < (b) -> (a) : (b))
#define NONE       0
#define OLD        1
#define NEW(i)     (2+(i))

/* PostgreSQL. Commits are numbered from 1. */
byte written, acked;                    /* last commit of the old primary; last one acknowledged */
byte flushed[NS];                       /* last commit that each standby has on disk */
bool runs = 1, dead;                    /* the old primary takes writes; its machine is gone */
byte names = LISTED, num = K;           /* synchronous_standby_names: ANY num (names) */
byte promoted = 255;                    /* last commit that the new primary had at its promotion */
/* Keys in etcd. */
byte leader = OLD, reign = 1;           /* leader key: its holder; its revision under OLD */
byte list = LISTED;                     /* /sync: sync_standby */
byte quorum = SIZE(LISTED)-K;           /* /sync: quorum */
byte promises;                          /* standbys whose promise key names the present reign */
bool ousted; byte absent;               /* /sync names as absent: the old primary; these standbys */
/* What nodes remember. */
byte known = LISTED; bool current = 1;  /* the old primary's copy of `list`; it has the revision */
byte fenced;                            /* standbys that cannot receive from the old primary */
/* Each standby's race for the leader key: the nodes that it has asked (0: no race), the votes that
 * it got, its last commit, the nodes that may vote, and how many votes it needs. */
byte asked[NS], votes[NS], pos[NS], voters[NS], need[NS];
byte late; bool sent;                   /* only for mutants: requests that are on the way to etcd */

#ifdef WAL
byte received[NS], replayed[NS];        /* last commit in each standby's memory; in its tables */
byte restarted;                         /* standbys that have not streamed since their start */
byte rewinding;                         /* standbys that are being rewound or cloned */
#endif
#ifdef REPLAYED_POSITION                /* mutant: pg_last_wal_receive_lsn() is NULL after a start */
#define POSITION(j) (IN(restarted,j) -> replayed[j] : flushed[j])
#elif defined(RECEIVED_POSITION)        /* mutant: WAL counts before it is on disk */
#define POSITION(j) received[j]
#else
#define POSITION(j) flushed[j]
#endif
#if defined(WAL) && !defined(REWINDING_VOTES)   /* mutant: half a copy has a position */
#define CAN_TELL(j) (!IN(rewinding,j))
#else
#define CAN_TELL(j) true
#endif

byte detached;                          /* HANGS: standbys without primary_conninfo and receiver */
byte outdated;                          /* HANGS: racing standbys whose /sync was written since */
#if defined(HANGS) && !defined(FOLLOWER_VOTES)  /* mutant: a voter may still confirm commits */
#define MAY_VOTE(j) (CAN_TELL(j) && IN(detached,j))
#else
#define MAY_VOTE(j) CAN_TELL(j)
#endif
byte cast, cast_at[NS];                 /* KEY_VOTE: votes with the present revision; their positions */
#if defined(KEY_VOTE) && !defined(ANY_REVISION) /* mutant: a vote counts whatever its revision */
#define VOTES_END  cast = 0
#else
#define VOTES_END  skip
#endif
#if defined(HANGS) && !defined(OLD_VOTES)       /* mutant: taking the key does not compare /sync */
#define SYNC_WRITTEN outdated = ALL; VOTES_END
#else
#define SYNC_WRITTEN VOTES_END
#endif

bool alone, waited;                     /* WAIT: no standby streams; fluxpgd has ended the wait */
#if !defined(WAIT)
#define MAY_EMPTY  true
#elif defined(NO_WAIT)                  /* mutant: the primary goes on alone at once */
#define MAY_EMPTY  alone
#elif defined(STRICT)
#define MAY_EMPTY  false
#else
#define MAY_EMPTY  waited
#endif

#if NS == 2
#define HAVE(s,c)  ((flushed[0]>=(c))*IN(s,0) + (flushed[1]>=(c))*IN(s,1))
#define RACING     (asked[0]+asked[1])
#else
#define HAVE(s,c)  ((flushed[0]>=(c))*IN(s,0) + (flushed[1]>=(c))*IN(s,1) + \
                    (flushed[2]>=(c))*IN(s,2) + (flushed[3]>=(c))*IN(s,3))
#define RACING     (asked[0]+asked[1]+asked[2]+asked[3])
#endif

#if defined(NO_PROMISE)                 /* mutant: no standby has to promise */
#define AGREED     true
#elif defined(MAJORITY)                 /* mutant: a majority of all nodes has promised */
#define AGREED     (SIZE(promises) >= (NS+1)/2+1)
#elif defined(QUORUM_PLUS_1)            /* mutant: quorum + 1 of the list have promised */
#define AGREED     (list != 0 && SIZE(promises & list) >= quorum+1)
#elif defined(TOO_FEW)                  /* mutant: one promise fewer, and a lower quorum to match */
#define AGREED     (list != 0 && SIZE(promises & list) >= quorum)
#elif defined(ABSENT)
#define AGREED     (list != 0 && SIZE(promises & list) >= quorum+1)
#else                                   /* every standby on the list has promised */
#define AGREED     (list != 0 && (promises & list) == list)
#endif
#if defined(NO_PAUSE) || defined(HANGS) /* mutant: promises right after the key changed hands */
#define SETTLED    true
#else                                   /* after 30 s with one holder no earlier race still runs */
#define SETTLED    (RACING == 0)
#endif

/* ---------- the old primary: clients, PostgreSQL, Patroni ---------- */

/* Patroni's rule (check_invariants in quorum.py): any `num` standbys that acknowledge a commit and
 * any quorum+1 that elect a primary share one. */
#define WITHIN(a,b)   (((a)&(b)) == (a) || ((a)&(b)) == (b))
#define OVERLAP(a,n)  (SIZE(known|(a)) <= quorum+(n) && WITHIN(known,a))
#define QUORUM_FOR(a) (SIZE((a)|names)-num)
#ifdef STALE_LIST                       /* mutant: the list may shrink to a standby that lags */
#define COVERED(a)    true
#else                                   /* enough standbys of the new list have all acked commits */
#define COVERED(a)    (HAVE(a,acked) >= SIZE(a)-QUORUM_FOR(a))
#endif
#ifdef TAKES_BACK                       /* mutant: an absent primary takes the free key */
#define MAY_RETURN    true
#else
#define MAY_RETURN    (!ousted)
#endif
#define ANY_SET       x = 0; do :: x < ALL -> x++ :: break od
proctype Primary() {
  byte x;
end:
  do
  :: atomic { (runs && written < COMMITS) -> written++ }
  :: atomic { (runs && acked < written && HAVE(names,acked+1) >= num) -> acked++;
#ifdef STRICT
       assert(num > 0);
#elif defined(WAIT)
       assert(num > 0 || waited);
#endif
       assert(acked <= promoted) }      /* also commits acknowledged after the promotion */
#ifndef SICK
  :: atomic { runs -> runs = 0; if :: dead = 1 :: skip fi }   /* it dies or demotes itself */
#endif
  :: atomic { (runs && leader == OLD && !current) -> current = 1; known = list }
  :: atomic { (runs && leader == NONE && reign < REIGNS && MAY_RETURN) ->   /* it needs no votes */
#ifndef SICK
       reign++;
#endif
       ousted = 0; absent = 0;
       leader = OLD; promises = 0; late = 0; current = 1; known = list; SYNC_WRITTEN }
#ifdef WAIT
  :: atomic { (runs && !alone) -> alone = 1 }                 /* it restarts, or its links fail */
  :: atomic { (runs && alone) -> waited = 1 }
  :: atomic { (runs && alone && num > 0) -> alone = 0; waited = 0 }
#endif
#ifdef SYNC_FIRST                       /* mutant: /sync is written before the key is deleted */
  :: atomic { (runs && leader == NONE && !current) -> current = 1; known = list }
#endif
#ifndef FIXED_LIST
  :: atomic { runs -> ANY_SET;          /* new synchronous_standby_names */
       if :: ((x != 0 || MAY_EMPTY) && (known == 0 || OVERLAP(x, LEAST(K,SIZE(x))))) ->
               names = x; num = LEAST(K,SIZE(x))
          :: else -> skip
       fi; x = 0 }
  :: atomic { (runs && current) -> ANY_SET;                   /* new /sync: compares its revision */
       if :: (x == 0 && (!alone || MAY_EMPTY)) -> list = 0; quorum = 0; known = 0; SYNC_WRITTEN
          :: (x != 0 && num > 0 && QUORUM_FOR(x) < SIZE(x) && WITHIN(x,names) && COVERED(x)) ->
               list = x; quorum = QUORUM_FOR(x); known = x; SYNC_WRITTEN
          :: else -> skip
       fi; x = 0 }
#endif
  od
}

/* ---------- a standby: PostgreSQL receives, the daemon fences and promises ---------- */
#ifdef SICK
#define ANSWERS    false
#elif defined(LIVE)
#define ANSWERS    runs                 /* a dead primary never answers again */
#else
#define ANSWERS    true
#endif
#define LIFT       fenced = fenced & ~BIT(i)
#define STREAMS    (runs && !alone && !IN(fenced|detached,i) && leader != NEW(i))
proctype Standby(byte i) {
end:
  do
#ifdef WAL
  :: atomic { (STREAMS && !IN(restarted|rewinding,i) && received[i] < written) -> received[i]++ }
  :: atomic { (STREAMS && flushed[i] < received[i]) -> flushed[i]++ }   /* and confirms */
  :: atomic { (replayed[i] < flushed[i]) -> replayed[i]++ }
  :: atomic { (leader < NEW(0)) -> received[i] = flushed[i]; restarted = restarted | BIT(i) }
  :: atomic { (STREAMS && replayed[i] == flushed[i]) -> restarted = restarted & ~BIT(i) }
  :: atomic { (STREAMS && leader == OLD && asked[i] == 0) ->
       rewinding = rewinding | BIT(i); received[i] = 0; flushed[i] = 0; replayed[i] = 0 }
  :: atomic { (STREAMS && IN(rewinding,i)) ->
       rewinding = rewinding & ~BIT(i); restarted = restarted | BIT(i);
       received[i] = written; flushed[i] = written }
#else
  :: atomic { (STREAMS && flushed[i] < written) -> flushed[i]++ }
#endif
#ifdef HANGS
  :: atomic { (leader != OLD) -> detached = detached | BIT(i) }
  :: atomic { (leader == OLD) -> detached = detached & ~BIT(i) }
#endif
  :: atomic { (leader == OLD && !IN(fenced,i) && !(DEAF && i == NS-1)) -> fenced = fenced | BIT(i) }
#ifdef KEY_VOTE
  :: atomic { (leader == NONE && MAY_VOTE(i) && IN(list,i) && !IN(cast,i)) ->
       cast = cast | BIT(i); cast_at[i] = POSITION(i) }
#endif
#ifdef PROMISE_FIRST                    /* mutant: it promises before it is fenced */
  :: atomic { (leader == OLD && !IN(promises,i) && SETTLED) -> promises = promises | BIT(i) }
#else
  :: atomic { (leader == OLD && IN(fenced,i) && !IN(promises,i) && SETTLED) ->
       promises = promises | BIT(i) }
#endif
#ifdef LATE_PROMISE                     /* mutant: a promise may land after it was taken back */
  :: atomic { (leader == OLD && IN(fenced,i) && !IN(late,i) && SETTLED) -> late = late | BIT(i) }
  :: atomic { (leader == OLD && IN(late,i)) ->
       late = late & ~BIT(i); promises = promises | BIT(i) }
#endif
  :: atomic { (leader == OLD && IN(fenced,i) && ANSWERS) ->   /* the primary answers again */
       promises = promises & ~BIT(i); LIFT }                  /* the promise ends before the fence */
  :: atomic { (leader >= NEW(0) && IN(fenced,i) && !runs) -> LIFT }   /* the primary is a standby now */
#ifdef EARLY_LIFT                       /* mutant: the fence ends when another node has the key */
  :: atomic { (leader >= NEW(0) && IN(fenced,i)) -> LIFT }
#endif
#ifdef FORGETS                          /* mutant: a restarted daemon ignores its own promise */
  :: atomic { IN(fenced,i) -> LIFT }
#endif
  od
}

/* ---------- the leader key is deleted by a daemon, or it expires ---------- */
proctype Remover() {
end:
  do
#if defined(BLIND_DELETE)               /* mutant: the deletion compares nothing when it lands */
  :: atomic { (leader == OLD && AGREED && !sent) -> sent = 1 }
  :: atomic { (leader == OLD && sent) -> sent = 0; leader = NONE; current = 0 }
#elif defined(SYNC_KEPT)                /* mutant: the deletion does not write /sync */
  :: atomic { (leader == OLD && AGREED) -> leader = NONE }
#elif defined(ABSENT)
  :: atomic { (leader == OLD && AGREED) ->
#ifdef TOO_FEW
       quorum--;
#endif
       leader = NONE; current = 0; ousted = 1; absent = list & ~promises; SYNC_WRITTEN }
#ifdef HANGS
  :: atomic { (absent != 0) -> absent = 0 }                   /* no winner yet: all take part again */
#endif
#else                                   /* writing /sync makes the old primary's copy outdated */
  :: atomic { (leader == OLD && AGREED) -> leader = NONE; current = 0 }
#endif
  od
}
proctype Expiry() {
end:
#ifdef HANGS
  do :: atomic { (leader == OLD) -> leader = NONE } od
#else
  do :: atomic { (leader == OLD && !runs && SETTLED) -> leader = NONE } od
#endif
}

/* ---------- a standby's Patroni races for the free key (decide in election.py) ---------- */
#define OVER       asked[i] = 0; votes[i] = 0; pos[i] = 0; voters[i] = 0; need[i] = 0
#ifdef LIVE
#define SILENT     false
#else
#define SILENT     true                 /* any standby may fail to answer */
#endif
#ifdef CLOSED
#define OPEN(j)    (j != 1)
#else
#define OPEN(j)    true
#endif
#ifdef OUTSIDER_VOTES                   /* mutant: a candidate outside /sync counts its own vote */
#define OWN_VOTE   1
#else
#define OWN_VOTE   IN(list,i)
#endif
#define ASK(j) atomic { (asked[i] != 0 && IN(voters[i],j) && !IN(asked[i],j)) -> \
                 asked[i] = asked[i] | BIT(j); \
                 if :: SILENT -> skip \
                    :: (IN(cast,j) && cast_at[j] <= pos[i]) -> votes[i]++ \
                    :: (OPEN(j) && CAN_TELL(j) && POSITION(j) > pos[i]) -> OVER \
                    :: (OPEN(j) && MAY_VOTE(j) && POSITION(j) <= pos[i]) -> votes[i]++ \
                 fi }
#define ASKED_OLD  6                    /* bit of `asked` for the old primary */
#ifdef SICK_VETO                        /* mutant: candidates believe an absent primary */
#define NO_VETO    (!runs)
#elif defined(SICK)
#define NO_VETO    (!runs || ousted)
#else
#define NO_VETO    true                 /* its answer may be lost */
#endif
proctype Race(byte i) {
end:
  do
  :: atomic { (leader == NONE && asked[i] == 0 && MAY_VOTE(i) && !IN(absent,i) && NO_VETO) ->
       outdated = outdated & ~BIT(i); asked[i] = BIT(i); pos[i] = POSITION(i);
       voters[i] = list & ~absent; need[i] = quorum+1-OWN_VOTE }
#ifdef NAMED_CANDIDATE                  /* mutant: the candidate of a switchover needs no votes */
  :: atomic { (asked[i] != 0 && IN(voters[i],i)) -> need[i] = 0 }
#endif
  :: ASK(0)
  :: ASK(1)
#if NS == 4
  :: ASK(2)
  :: ASK(3)
#endif
  :: atomic { (asked[i] != 0 && !IN(asked[i],ASKED_OLD) && !runs && !dead) ->
       asked[i] = asked[i] | BIT(ASKED_OLD);                  /* the old primary votes as a standby */
       if :: (written <= pos[i]) -> votes[i]++ :: else -> skip fi }
  :: atomic { (asked[i] != 0 && leader == NONE && votes[i] >= need[i] && !IN(outdated,i)) ->
       OVER; leader = NEW(i); current = 0; promoted = flushed[i];
       assert(acked <= promoted) }      /* the new primary has every acknowledged commit */
  :: atomic { (asked[i] != 0 && (leader != NONE || IN(outdated,i))) -> OVER }   /* too late */
  od
}
init { atomic {
  run Primary();
#ifndef NO_VERDICT                      /* Patroni alone */
  run Remover();
#endif
#ifndef NO_EXPIRY                       /* the verdict alone */
  run Expiry();
#endif
  run Standby(0); run Standby(1); run Race(0);                /* one race is enough for safety */
#if NS == 4
  run Standby(2); run Standby(3);
#endif
#if defined(LIVE) && !defined(CLOSED)
  run Race(1);
#if NS == 4
  run Race(2); run Race(3);
#endif
#endif
} }
#ifdef LIVE                             /* a clock, so that a deadlock is a cycle, too */
bool tick;
active proctype Tick() { do :: tick = 0 od }
/* With an empty list the old primary had continued alone, so only it may lead. */
#ifdef SICK
#define GOAL (leader >= NEW(0))
#elif defined(CLOSED)                   /* standby 0 must not win if it may lack a commit */
#define GOAL (!dead || leader >= NEW(0) || flushed[1] > flushed[0])
#else
#define GOAL (!dead || leader >= NEW(0) || list == 0)
#endif
ltl live { <>[] GOAL }
#endif
