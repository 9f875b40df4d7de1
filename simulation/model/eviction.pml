/* Eviction of etcd voters, as in supervisor/{ballot,membership} and gossip/verdict.
 * README.md explains what is left out.
 *
 * etcd    A store with transactions. Each atomic block that touches its state is one transaction or
 *         one linearizable read. A MemberRemove has no precondition: it may arrive at any later time
 *         or never, even if another node is remover by then. Measured on etcd 3.4.23.
 * pause   A process may stop between any two lines, for any time.
 * key     The remover key may expire EMAX times at any moment. It always expires after its holder
 *         has died or was evicted.
 * faults  CRASH voters die for good. CUT voters vanish and may return. A majority of the voters is
 *         always up, and one of the two possible removers survives. A vote may be lost.
 * consent A live voter may sign its own removal. That takes a majority of the voters without it.
 *         Only with exactly two voters does its consent count as a vote.
 * time    QUIET stands for 60 s with one remover: no older call can arrive after that.
 */
#ifndef N
#define N 3               /* voters at the start */
#endif
#ifndef CRASH
#define CRASH 1
#endif
#ifndef CUT
#define CUT 1
#endif
#ifndef EMAX
#define EMAX 1
#endif
#ifdef JOIN
#define NB (N+1)
#else
#define NB N
#endif
#ifndef BLIND
#define BLIND 0           /* set of voters that never reach voter N-1 (one-way cuts) */
#endif
#ifndef WILLING
#define WILLING 0         /* set of voters that consent to their removal */
#endif
#ifndef HUNG
#define HUNG 99           /* a voter whose daemon answers but whose etcd never applies anything */
#endif

#define BIT(x)    (1<<(x))
#define IN(s,x)   (((s)>>(x))&1)
#define POP(s)    (IN(s,0)+IN(s,1)+IN(s,2)+IN(s,3)+IN(s,4)+IN(s,5))
#define Q(n)      ((n)/2+1)
#define SEES(w,x) (IN(up,x) && !((x)==N-1 && IN(BLIND,w)))

byte mem, up, dead;                     /* etcd's voters; nodes that are up; nodes that died for good */
byte nchg, hist[NB+1], napp[NB];        /* number of committed changes; voters after each; how many changes each voter has applied */
byte holder, lrev, exps;                /* remover key: 0 if free, else r+1; the revision of its last write; how often it has expired */
byte seq, d;                            /* revision of the decision record; number of open decisions */
byte dv, cert, elec;                    /* the open decision: its member, its votes, and the voters at that time */
byte infl[2]; bool look[2];             /* for each remover: its calls on the way to etcd; it has checked the key, but not called yet */
byte ncrash, ncut;
byte since[2];                          /* only for checks: nodes that were down during r's ballot */
bool joined;

#define GOAL      (((mem & (dead|WILLING)) == 0 && d == 0) || (mem & up & 3) == 0)   /* all are removed, or no remover is left */
#define WORK      ((mem & ~up) != 0 || d != 0 || BLIND != 0 || (mem & WILLING) != 0)
#define OK(r)     (IN(up,r) && IN(mem,r))   /* a node uses only its own etcd member */
#define PASSES(r) IN(mem,r)                 /* calls through an evicted member are lost */
#ifdef NOLOCK                           /* mutant: no remover key; the first write wins */
#define MINE(r,k) true
#define TAKEN     false
#else
#define MINE(r,k) (holder == (r)+1 && lrev == (k))
#define TAKEN     (holder != 0)
#endif
#ifdef NOSEQ                            /* mutant: the transaction does not compare the record's revision */
#define SAME(e)   true
#else
#define SAME(e)   (seq == (e))
#endif
#ifdef NOOPEN                           /* mutant: opens a ballot although a decision is open */
#define FREE      true
#else
#define FREE      (d == 0)
#endif
#ifdef NOMAJ
#define ENOUGH(y,m) (POP(y) >= 1)
#else
#ifdef HALF                             /* mutant: half of the voters are enough */
#define ENOUGH(y,m) (POP(y) * 2 >= POP(m))
#else
#define ENOUGH(y,m) (POP(y) >= Q(POP(m)))
#endif
#endif
#if defined(CONSENT_COUNTS)             /* mutant: a consent always counts as a vote */
#define VOTES     yes
#elif defined(CONSENT_NEVER_COUNTS)     /* mutant: not even with two voters */
#define VOTES     (yes & ~BIT(v))
#else
#define VOTES     (POP(m) == 2 -> yes : yes & ~BIT(v))
#endif
#ifdef NOVETO
#define VETO      false
#else
#define VETO      veto
#endif
#ifdef NOOWNLIST                        /* mutant: a voter signs without checking its own member list */
#define SHOWS(w,m) true
#else
#define SHOWS(w,m) (hist[napp[w]] == (m))
#endif
#ifdef NOSTRICT
#define REFUSED(v) false
#else  /* etcd's mayRemoveMember, asked of a member that is connected to all that are up */
#define REFUSED(v) (IN(up,v) && (POP(up&mem) - 1) < 1 + ((POP(mem)-1)/2))
#endif
#ifdef NOLIST                           /* mutant: the voters are not compared before the call */
#define LISTED    true
#else
#define LISTED    (elec == mem)
#endif
#ifdef NOLIVES                          /* mutant: no check whether the member is alive */
#define LIVES(v)  false
#else
#define LIVES(v)  (IN(up,v) && !IN(cert,v))   /* no objection if it has consented */
#endif
/* MOVES: voter w can apply the next change. CUR: it is not v, and has applied all changes. */
#define MOVES(w)  (IN(mem,w) && IN(up,w) && napp[w] != nchg && (w) != HUNG)
#define CUR(w,v)  (IN(mem,w) && (w) != (v) && napp[w] == nchg)
#if NB == 3
#define ANYMOVE   (MOVES(0)||MOVES(1)||MOVES(2))
#define NCUR(v)   (CUR(0,v)+CUR(1,v)+CUR(2,v))
#elif NB == 4
#define ANYMOVE   (MOVES(0)||MOVES(1)||MOVES(2)||MOVES(3))
#define NCUR(v)   (CUR(0,v)+CUR(1,v)+CUR(2,v)+CUR(3,v))
#else
#define ANYMOVE   (MOVES(0)||MOVES(1)||MOVES(2)||MOVES(3)||MOVES(4))
#define NCUR(v)   (CUR(0,v)+CUR(1,v)+CUR(2,v)+CUR(3,v)+CUR(4,v))
#endif

/* ---------- etcd carries out one MemberRemove. Most safety properties are checked here ---------- */
inline effect(v) {
  /* S3: there is an open decision with votes from a majority of the current voters */
  assert(d > 0 && dv == v && elec == mem && POP(cert & elec) >= Q(POP(elec)));
  /* S2: a majority of the remaining voters has applied the previous change */
  assert(NCUR(v) >= Q(POP(mem)-1));
  mem = mem & ~BIT(v);
  nchg++; hist[nchg] = mem;
  /* S4: the live voters are a majority */
  assert(POP(up & mem) >= Q(POP(mem)))
}
proctype Etcd(byte r) {                 /* delivers r's calls, perhaps late or without an answer */
  byte v;
end:
  do
  :: atomic { infl[r] != 0 ->
       if :: IN(infl[r],0) -> v = 0
          :: IN(infl[r],1) -> v = 1
          :: IN(infl[r],2) -> v = 2
#if NB > 3
          :: IN(infl[r],3) -> v = 3
#endif
#if NB > 4
          :: IN(infl[r],4) -> v = 4
#endif
       fi;
       infl[r] = infl[r] & ~BIT(v);
       if :: (IN(mem,v) && PASSES(r) && !REFUSED(v)) -> effect(v)
          :: else -> skip               /* the member is gone, the sender was evicted, or etcd refuses */
#ifndef LIVE
          :: skip                       /* the call is lost */
#endif
       fi;
       v = 0 }
  od
}
proctype Apply() {                      /* each voter applies at its own pace */
  byte w;
end:
  do
  :: atomic { ANYMOVE ->
       if :: MOVES(0) -> w = 0
          :: MOVES(1) -> w = 1
          :: MOVES(2) -> w = 2
#if NB > 3
          :: MOVES(3) -> w = 3
#endif
#if NB > 4
          :: MOVES(4) -> w = 4
#endif
       fi;
       napp[w]++; w = 0 }
  od
}
proctype Reaper() {                     /* a dead remover always loses its lease */
end:
  do :: atomic { holder != 0 && (!IN(up,holder-1) || !IN(mem,holder-1)) -> holder = 0 } od
}

/* MAYFAIL: a majority stays up without v. SPARES: one of the two possible removers survives the death of v. */
#define MAYFAIL(v) (IN(up,v) && IN(mem,v) && POP(up & mem & ~BIT(v)) >= Q(POP(mem)))
#define SPARES(v)  ((v) > 1 || (IN(mem,1-(v)) && !IN(dead,1-(v))))
inline gone(v) { up = up & ~BIT(v); since[0] = since[0] | BIT(v); since[1] = since[1] | BIT(v) }
#define CRASHV(v) atomic { (ncrash < CRASH && MAYFAIL(v) && SPARES(v)) -> ncrash++; gone(v); dead = dead | BIT(v) }
#define CUTV(v)   atomic { (ncut < CUT && MAYFAIL(v)) -> ncut++; gone(v) }
#define BACKV(v)  atomic { (!IN(up,v) && !IN(dead,v)) -> up = up | BIT(v) }
#define JOINS     joined = 1; mem = mem | BIT(N); up = up | BIT(N); nchg++; hist[nchg] = mem; napp[N] = nchg
proctype World() {
end:
  do
  :: CRASHV(0)
  :: CRASHV(1)
  :: CRASHV(2)
  :: CUTV(0)
  :: CUTV(1)
  :: CUTV(2)
  :: BACKV(0)
  :: BACKV(1)
  :: BACKV(2)
#if NB > 3
  :: CRASHV(3)
  :: CUTV(3)
  :: BACKV(3)
#endif
#if NB > 4
  :: CRASHV(4)
  :: CUTV(4)
  :: BACKV(4)
#endif
  :: atomic { (exps < EMAX && holder != 0) -> exps++; holder = 0 }
#ifdef JOIN
#ifdef JOINFREE                         /* mutant: a promotion needs no decision record */
  :: atomic { (!joined && POP(up&mem) >= Q(POP(mem))) -> JOINS }
#else
  :: atomic { (!joined && d == 0 && POP(up&mem) >= Q(POP(mem))) -> seq++; JOINS }
#endif
#endif
  :: break                              /* no further failures */
  od;
end1:
  do
  :: BACKV(0)
  :: BACKV(1)
  :: BACKV(2)
#if NB > 3
  :: BACKV(3)
#endif
#if NB > 4
  :: BACKV(4)
#endif
  od
}

/* ---------- ballot/responder.cpp and verdict/answer.cpp: each voter looks for signs of life, and checks its own member list ---------- */
#define OBJECTS(w) (SEES(w,v) && !IN(yes,v))   /* the member's own bit is its consent */
inline answer(w) {
  if :: OBJECTS(w) -> veto = 1
     :: (!OBJECTS(w) && SHOWS(w,m)) -> yes = yes | BIT(w)
     :: (!OBJECTS(w) && !SHOWS(w,m)) -> skip
  fi
}
inline vote(w) {
  atomic { OK(r) ->
    if
    :: (IN(m,w) && IN(up,w) && w != v) -> answer(w)
#ifndef RELIABLE
    :: (IN(m,w) && IN(up,w) && w != v && w != r) -> skip      /* the vote is lost */
#endif
    :: (!IN(m,w) || !IN(up,w) || w == v) -> skip
    fi }
}
#if NB == 3
#define BALLOT vote(0); vote(1); vote(2);
#elif NB == 4
#define BALLOT vote(0); vote(1); vote(2); vote(3);
#else
#define BALLOT vote(0); vote(1); vote(2); vote(3); vote(4);
#endif
#define GOES(x) (!SEES(r,x) || IN(WILLING,x))
inline suspect() {                      /* picks a voter that r cannot reach, or a willing one; v = NB: none */
  if :: (IN(m,0) && r != 0 && GOES(0)) -> v = 0
     :: (IN(m,1) && r != 1 && GOES(1)) -> v = 1
     :: (IN(m,2) && GOES(2)) -> v = 2
#if NB > 3
     :: (IN(m,3) && GOES(3)) -> v = 3
#endif
#if NB > 4
     :: (IN(m,4) && GOES(4)) -> v = 4
#endif
     :: else -> v = NB
  fi
}
#define SUSPECTS(r) ((mem & (~up|WILLING) & ~BIT(r)) != 0 || (IN(BLIND,r) && IN(mem,N-1)))

/* ---------- membership/change_executor.cpp ----------
 * FRESH     This remover has opened the decision itself, and not called etcd for it yet. Only then may it refute the decision.
 * QUIET     No call to remove this member can still arrive.
 * OPEN      The decision is still open, and this remover still holds the key.
 * FLAWED    The member is alive, or the voters have changed since the votes.
 */
#if defined(KEEPFRESH)    /* mutant: refutes its decision even after it lost the key in between */
#define FORGET     v = 0; yes = 0; m = 0; veto = 0
#define FRESH      (opened == e)
#define OPENED     opened = e
#define CALLED     opened = 0
#else
#define FORGET     v = 0; yes = 0; m = 0; veto = 0; opened = 0
#define OPENED     opened = 1
#define CALLED     opened = 0
#if defined(NOLOCK)       /* without a key, any node may have continued the decision */
#define FRESH false
#elif defined(FRESHANY)   /* mutant: the next remover may refute it, too */
#define FRESH (!IN(infl[r],v))
#else
#define FRESH (opened == 1)
#endif
#endif
#if defined(NODELAY)      /* mutant: closes it as void at once */
#define QUIET true
#elif defined(NOVOID)     /* mutant: never closes it as void */
#define QUIET false
#else
#define QUIET (!IN(infl[0],v) && !IN(infl[1],v) && !(look[1-r] && PASSES(1-r) && !IN(dead,1-r)))
#endif
#define OPEN      (d > 0 && seq == e && MINE(r,my))
#ifdef CLOSEFREE                        /* mutant: closes without comparing the key */
#define CLOSABLE  (d > 0 && seq == e)
#else
#define CLOSABLE  OPEN
#endif
#define FLAWED    (LIVES(v) || !LISTED)
#define CLOSE     d--; seq++; FORGET

#ifdef LIVE                             /* no remover removes itself, so a willing voter must leave the key to others */
#define APPLIES(r) (!IN(WILLING,r))
#else
#define APPLIES(r) true
#endif

proctype Remover(byte r) {
  byte my, e, m, v, yes, opened; bool veto;
end0:
L0:                                     /* membership/remover_lease.cpp: take the key if it is free */
  atomic { (OK(r) && WORK && !TAKEN && APPLIES(r)) ->
#ifndef NOLOCK
    holder = r+1; lrev++; my = lrev;
#endif
    FORGET }
end1:
L1:                                     /* the record and the member list are read separately, in any order */
  atomic { (OK(r) && (d > 0 || SUSPECTS(r) || !MINE(r,my))) ->
    if
    :: (!MINE(r,my)) -> my = 0; e = 0; FORGET; goto L0
#ifndef NORESUME                        /* mutant: the next remover does not continue a decision */
    :: (MINE(r,my) && d > 0) -> e = seq; v = dv; goto RUN
#endif
    :: (MINE(r,my) && FREE) -> e = seq; m = 0
    :: (MINE(r,my) && FREE) -> m = mem; e = 0
    fi }
  atomic { OK(r) ->                     /* agent: reads the other of the two, then opens the ballot */
    if
    :: (m == 0) -> m = mem
    :: (m != 0 && FREE) -> e = seq
    :: (m != 0 && !FREE) -> FORGET; goto L1
    fi;
    suspect();
    if :: (v == NB) -> FORGET; goto L1
       :: else -> skip
    fi;
    yes = WILLING & up & BIT(v);        /* the ballot carries the consent */
    since[r] = (BIT(NB)-1) & ~up }
  BALLOT
  atomic { OK(r) ->                     /* ballot/collector.cpp, verdict/tally.cpp */
    if :: (VETO || !ENOUGH(VOTES,m)) -> FORGET; goto L1
       :: else -> skip
    fi }
DECIDE:
  atomic { OK(r) ->                     /* open() */
    if
#ifndef NOLOCK
    :: (!MINE(r,my) && !TAKEN) -> holder = r+1; lrev++; my = lrev; goto DECIDE   /* the lease may have changed during the ballot */
#endif
    :: (MINE(r,my) && SAME(e)) ->
          seq++; d++;
          assert(d == 1);               /* S1: one open decision */
          assert(IN(since[r]|yes,v));   /* S5: the member was down during the ballot, or consents */
          dv = v; cert = yes; elec = m; yes = 0; m = 0; e = seq;
          if :: OPENED
             :: skip                    /* the answer is lost: continue later */
          fi
    :: (!MINE(r,my) || !SAME(e)) -> FORGET; goto L1
    fi }
RUN:                                    /* tick() */
  atomic { (OK(r) && (!OPEN || !IN(mem,v) || !FLAWED || QUIET || (IN(up,v) && FRESH))) ->
    if :: (!OPEN) -> FORGET; goto L1
       :: (CLOSABLE && !IN(mem,v)) -> CLOSE; goto L1                                              /* done */
       :: (CLOSABLE && IN(mem,v) && FLAWED && (QUIET || (LIVES(v) && FRESH))) -> CLOSE; goto L1   /* void, refuted */
       :: (OPEN && IN(mem,v) && !FLAWED) -> skip
    fi }
#ifndef LATESEND                        /* mutant: key and record are not read again before the call */
  atomic { OK(r) ->                     /* took_read_back() */
    if :: OPEN -> look[r] = 1
       :: (!OPEN) -> FORGET; goto L1
    fi }
#endif
  atomic { OK(r) -> look[r] = 0;        /* took_list(): a member may return right after this check */
    if :: (!IN(mem,v) || !LISTED) -> goto RUN
       :: (LIVES(v)) -> goto RUN
       :: (IN(mem,v) && LISTED) -> CALLED; infl[r] = infl[r] | BIT(v)
    fi }
  if :: atomic { (!IN(infl[r],v) || !IN(mem,v)) -> goto RUN }
     :: goto L1                         /* no answer in time: check the member list */
  fi
}
init { atomic {
  mem = BIT(N)-1; up = BIT(N)-1; hist[0] = mem;
  run World(); run Apply(); run Reaper(); run Etcd(0); run Etcd(1); run Remover(0); run Remover(1) } }
#ifdef LIVE                             /* a clock, so that a deadlock is a cycle, too */
bool tick;
active proctype Tick() { do :: tick = 0 od }
ltl live { <>[] GOAL }
#endif
