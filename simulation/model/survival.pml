/* A survivor goes on by itself: does only one cluster acknowledge commits, and is none dropped
 * while a node that is not gone has it?
 *
 * Nodes end, crash, restart and lose their disks. The network splits, and Flux drops and restores
 * the row of any node, also of one that runs. failover.pml shows that an election finds the furthest
 * copy, so that is one step here. A copy is a set of commits, and so is a group of nodes: one bit each.
 */
#ifndef NODES
#define NODES 3
#endif
#ifndef VOTERS
#define VOTERS 7
#endif
#ifndef FAULTS
#define FAULTS 5
#endif
#define COMMITS 2
#define ALL     ((1 << NODES) - 1)
#define NOBODY  NODES
#define OLD     NODES                   /* a recovered cluster has the number of its survivor */

/* Each mutant drops one rule, or one assumption. */
#ifndef WITHOUT
#define WITHOUT 0
#endif
#define TELLING 1
#define WITNESS 2
#define COMPLETE 3
#define ORDER 4
#define LISTED 5
#define HALF_HOUR 6
#define BEST 7
#define FENCE 8
#define ASKING 9
#define SOON 10
#define ONE_LIST 11
#define OURS 12
#define FIRST_ENDED 13
#define RETURN 14

/* Flux and the network. `long_unlisted` have had no row for half an hour. */
byte up = ALL, disks = ALL, listed = ALL, long_unlisted, side, faults;
/* The old cluster's etcd: /sync has a primary, its standbys, and how many of those may lack a commit. */
byte primary = 0, standbys = ALL - 1, may_lack = NODES - 2;
/* Each node. `order` is its copy of /sync: who comes before it, or ALL if it may lack a commit. */
byte rows[NODES], cluster[NODES] = OLD, order[NODES], ended[NODES];
byte held, watched = ALL;               /* etcd is kept down; has run and been listed since its last majority */
byte acked, commits;
bool told;                              /* that commits may be missing */

#define BIT(n)       (1 << (n))
#define IN(n,set)    (((set) >> (n)) & 1)
#define COUNT(set)   (IN(0,set) + IN(1,set) + IN(2,set))
#define MAJORITY(s)  (2 * COUNT((s) & VOTERS) > COUNT(VOTERS))
#define HAS(a,b)     (((a) & (b)) == (b))
#define HEARD        (up & (IN(i,side) -> side : ALL - side))
#define OF(c)        ((cluster[0] == c) | ((cluster[1] == c) << 1) | ((cluster[NODES - 1] == c) << (NODES - 1)))
#define OF_OLD       OF(OLD)
#define SERVING      (HEARD & OF_OLD & ~held)
#define IN_TOUCH     (IN(i,SERVING) && MAJORITY(SERVING))
#define SILENT       (ALL - HEARD)
#if WITHOUT == ONE_LIST
#define GONE         SILENT
#define LONG_GONE    SILENT
#else
#define GONE         ((HEARD & listed) -> SILENT & ~listed : 0)
#define LONG_GONE    (GONE & (WITHOUT == HALF_HOUR -> ALL : long_unlisted))
#endif
#define CUT_OFF(n)   (listed && !(listed & up & (IN(n,side) -> side : ALL - side)))
#define MUST_STOP(n) (IN(n,up & ~held) && CUT_OFF(n))
#define BEATS(n)     (IN(n,HEARD) && !HAS(rows[i],rows[n]))
#define FURTHEST     (!BEATS(0) && !BEATS(1) && !BEATS(NODES - 1))
#define SURVIVES     (IN(i,SERVING) && !MAJORITY(SERVING) && HAS(OF_OLD,HEARD) && (GONE & VOTERS))
#define MAY_GO_FIRST(n) (IN(n,order[i]) && (!IN(n,GONE) || (!IN(n,ended[i]) && (GONE & VOTERS & ~BIT(n)) && WITHOUT != FIRST_ENDED)))
#define RUNNING      (up & OF_OLD & ~held)
#define LEADS(n)     (cluster[n] == n && IN(n,up & ~held))
#define KEPT(n)      (IN(n,LONG_GONE) || HAS(rows[i],rows[n] & acked))

inline read_sync(n) {
  order[n] = (primary == n -> 0 : (IN(n,standbys) && may_lack == 0 -> BIT(primary) | (standbys & (BIT(n) - 1)) : ALL));
  order[n] = (WITHOUT == COMPLETE && order[n] == ALL -> BIT(primary) | (standbys & (BIT(n) - 1)) : order[n])
}
inline write_sync() {
  if :: IN(0,SERVING) -> read_sync(0) :: else fi;
  if :: IN(1,SERVING) -> read_sync(1) :: else fi;
  if :: IN(NODES - 1,SERVING) -> read_sync(NODES - 1) :: else fi
}
inline commit() {
  assert(LEADS(0) + LEADS(1) + (NODES > 2 && LEADS(NODES - 1)) + (MAJORITY(RUNNING & side) || MAJORITY(RUNNING & ~side)) == 1);
  rows[i] = rows[i] | BIT(commits); acked = acked | rows[i]; commits++
}
inline stop() { up = up & ~BIT(i); watched = watched & ~BIT(i); ended[i] = 0; long_unlisted = long_unlisted & ~BIT(i); faults++ }
inline forget_end(n) { ended[0] = ended[0] & ~BIT(n); ended[1] = ended[1] & ~BIT(n); ended[NODES - 1] = ended[NODES - 1] & ~BIT(n) }
inline witness(n) { if :: (n != i && IN(n,HEARD & watched) && MAJORITY(SERVING)) -> ended[n] = ended[n] | BIT(i); read_sync(n) :: else fi }

active [NODES] proctype Node() {
  byte i = _pid, next = (_pid + 1) % NODES, last = (_pid + NODES - 1) % NODES;
  d_step { read_sync(i) }
end:
  do
  /* The old cluster. A commit waits for a standby of /sync, unless all of them are gone. */
  :: d_step { (primary == i && IN_TOUCH && commits < COMMITS && IN(next,standbys & SERVING)) -> commit(); rows[next] = rows[i] }
  :: d_step { (primary == i && IN_TOUCH && commits < COMMITS && IN(last,standbys & SERVING)) -> commit(); rows[last] = rows[i] }
  :: d_step { (primary == i && IN_TOUCH && commits < COMMITS && standbys == 0) -> commit() }
  :: d_step { (primary == i && IN_TOUCH && standbys && HAS(GONE,standbys)) -> standbys = 0; may_lack = 0; write_sync() }
  :: d_step { (primary == i && IN_TOUCH && (SERVING - BIT(i)) && standbys != SERVING - BIT(i)) ->
       standbys = SERVING - BIT(i); may_lack = COUNT(standbys) - 1;
       rows[next] = (IN(next,standbys) -> rows[i] : rows[next]); rows[last] = (IN(last,standbys) -> rows[i] : rows[last]);
       write_sync() }
  :: d_step { (IN_TOUCH && !IN(primary,SERVING) && COUNT(standbys & SERVING) > may_lack && IN(i,standbys) && FURTHEST) ->
       assert(HAS(rows[i],acked) || told);
       standbys = (standbys | BIT(primary)) - BIT(i); primary = i; write_sync() }
  :: d_step { (IN_TOUCH && !IN(i,watched) && IN(i,listed)) -> watched = watched | BIT(i); read_sync(i) }

  /* With a proof. The survivor's own seat does not count for the silent voters. */
  :: d_step { (SURVIVES && IN(i,watched) && !MAJORITY(ALL - BIT(i) - (GONE & (WITHOUT == WITNESS -> ALL : ended[i])))
               && order[i] != ALL && ((!MAY_GO_FIRST(0) && !MAY_GO_FIRST(1) && !MAY_GO_FIRST(NODES - 1)) || WITHOUT == ORDER)) ->
       assert(HAS(rows[i],acked) || told);
       cluster[i] = i }
  /* Without one. The survivors that hear each other choose one of them, and elect the furthest copy. */
  :: d_step { (SURVIVES && HAS(LONG_GONE,SILENT) && (FURTHEST || WITHOUT == BEST)) ->
       assert(KEPT(0) && KEPT(1) && KEPT(NODES - 1));
       cluster[i] = i; told = true }
  :: d_step { (LEADS(i) && commits < COMMITS) -> commit() }

  /* A node that may have been replaced keeps its etcd down, until each node answers or is long gone. */
  :: d_step { (MUST_STOP(i) && WITHOUT != FENCE) -> held = held | BIT(i); watched = watched & ~BIT(i) }
  :: d_step { (IN(i,held & up) && HAS(OF(cluster[i]),HEARD) && (HAS(LONG_GONE,SILENT) || (WITHOUT == RETURN && HAS(GONE,SILENT)))) ->
       held = held & ~BIT(i); forget_end(i); told = (told || (SILENT && WITHOUT != TELLING)) }
  :: d_step { (IN(i,up) && cluster[i] == OLD && IN(next,HEARD) && cluster[next] != OLD) -> cluster[i] = cluster[next] }
  :: d_step { (IN(i,up) && cluster[i] == OLD && IN(last,HEARD) && cluster[last] != OLD) -> cluster[i] = cluster[last] }

  /* Half an hour passes. That is long enough for each node that must stop. */
  :: d_step { (!IN(i,listed | long_unlisted) && (!MUST_STOP(i) || WITHOUT == FENCE)) -> long_unlisted = long_unlisted | BIT(i) }

  /* Faults. A container that ends closes its connections, and a host that crashes does not. */
  :: d_step { (faults < FAULTS && IN(i,up)) -> witness(0); witness(1); witness(NODES - 1); stop() }
  :: d_step { (faults < FAULTS && IN(i,up)) -> stop() }
  :: d_step { (faults < FAULTS && !IN(i,up) && IN(i,disks)) -> disks = disks & ~BIT(i); rows[i] = 0; faults++ }
  :: d_step { (faults < FAULTS && !IN(i,up) && IN(i,disks)) ->
       up = up | BIT(i); faults++;
       held = (IN(i,listed) || WITHOUT == ASKING -> held : held | BIT(i));
       /* It has taken so long that its row cannot have gone soon after its end. */
       if :: (IN(i,listed) && WITHOUT != SOON) -> forget_end(i) :: else fi }
  /* The half hour counts only while the list has a node that the survivor hears. So here it begins
   * again with each new row. */
  :: d_step { (faults < FAULTS && IN(i,listed)) ->
       listed = listed & ~BIT(i); faults++;
       watched = (WITHOUT == LISTED -> watched : watched & ~BIT(i)) }
  :: d_step { (faults < FAULTS && !IN(i,listed) && IN(i,up)) ->
       listed = listed | BIT(i); forget_end(i); faults++;
       long_unlisted = (WITHOUT == OURS -> long_unlisted & ~BIT(i) : 0) }
  /* A node that a listed one has just heard has not been gone for long. */
  :: d_step { (faults < FAULTS && i != 0) -> side = side ^ BIT(i); long_unlisted = 0; faults++ }
  :: d_step { (faults < FAULTS && i == 0) -> side = side ^ (ALL - 1); long_unlisted = 0; faults++ }
  od
}
