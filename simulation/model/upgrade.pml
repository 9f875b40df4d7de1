/* A major upgrade: does the cluster end on one version, with every acknowledged commit?
 *
 * The primary stops, keeps the leader key, and builds the new version beside its data. One standby
 * copies that. A transaction in etcd then names the new database, and may arrive arbitrarily late.
 * Any node can restart at any time, one can lose its disk, and etcd can vanish.
 *
 * failover.pml shows that an election finds the furthest copy of one database, so that is one step
 * here. A copy is a set of commits, one bit each.
 */
#ifndef COMMITS
#define COMMITS 2
#endif
#define NOBODY 3

mtype = { NONE, OLD, NEW, IDLE, NOTING, STOPPED, BUILT, DECIDING };

/* Each node's data volume. */
mtype version[3] = OLD;
byte rows[3];
bool works[3], ready[3], tried[3];      /* the folder of the upgrade, its complete copy, the note */
byte new_rows[3];
/* Its memory. */
bool runs[3] = true;                    /* Patroni */
bool voided[3];
mtype stage[3] = IDLE;
/* etcd. The two flags say that a key still has the revision which the attempt compares. */
mtype database = OLD;
byte leader = 0;
bool same_leader, same_database, in_flight;

byte second, acked, commits, attempts;
bool new_has_written, disk_is_lost;

#define HAS(a,b)     (((a) & (b)) == (b))
#define COPY(i)      (version[i] == database)
#define FURTHEST(i)  (COPY(i) && (!COPY(0) || HAS(rows[i],rows[0])) && (!COPY(1) || HAS(rows[i],rows[1])) \
                              && (!COPY(2) || HAS(rows[i],rows[2])))
#define PRIMARY(i)   (leader == i && runs[i])
#define LEADS(i)     (leader != NOBODY && leader != i && runs[leader] && COPY(leader))
#define ALL(a)       (a[0] && a[1] && a[2])
#define ANY(a)       (a[0] || a[1] || a[2])
#define EXISTS(v)    (version[0] == v || version[1] == v || version[2] == v)
#define KEEPS(i)     ((COPY(i) && HAS(rows[i],acked)) || (database == NEW && ready[i] && HAS(new_rows[i],acked)))

/* Each mutant drops one rule. */
#ifndef WITHOUT
#define WITHOUT 0
#endif
#define NOTE 1
#define SECOND_COPY 2
#define SECOND_IS_FURTHEST 3
#define LEADER_COMPARE 4
#define VOID 5
#define HOLD 6
#define SUCCESSOR_WINS 7

inline restart(n) { runs[n] = false; voided[n] = false; stage[n] = IDLE }
inline discard(n) { works[n] = false; ready[n] = false; new_rows[n] = 0; voided[n] = false }
inline commit_with(n) {
  assert(HAS(rows[i],acked));
  assert(version[i] == NEW || !new_has_written);
  new_has_written = (version[i] == NEW);
  rows[i] = rows[i] | (1 << commits); commits++;
  rows[n] = rows[i]; acked = rows[i]
}

active [3] proctype Node() {
  byte i = _pid, next = (_pid + 1) % 3, last = (_pid + 2) % 3;
end:
  do
  /* Patroni. It starts under a leader key with its name, before it writes that key again. */
  :: atomic { (!runs[i] && (!works[i] || WITHOUT == HOLD) && (COPY(i) || version[i] == NONE)) -> runs[i] = true }
  :: atomic { (leader == NOBODY && runs[i] && FURTHEST(i)) -> leader = i }
  :: atomic { (PRIMARY(i) && commits < COMMITS && runs[next] && version[next] == version[i]) -> commit_with(next) }
  :: atomic { (PRIMARY(i) && commits < COMMITS && runs[last] && version[last] == version[i]) -> commit_with(last) }
  :: atomic { (LEADS(i) && runs[i] && (COPY(i) || version[i] == NONE)) -> version[i] = database; rows[i] = rows[leader] }

  /* The primary's attempt. */
  :: atomic { (PRIMARY(i) && ALL(runs) && !EXISTS(NEW) && !EXISTS(NONE) && !ANY(tried) && !ANY(works)) ->
       tried[i] = true; stage[i] = NOTING; second = next; same_leader = true; same_database = true }
  :: atomic { (ANY(tried) && version[i] == OLD) -> tried[i] = true }
  :: atomic { (stage[i] == NOTING && (ALL(tried) || WITHOUT == NOTE)) ->
       attempts++; assert(attempts == 1);
       works[i] = true; runs[i] = false; stage[i] = STOPPED }
  :: atomic { (stage[i] == STOPPED) -> new_rows[i] = rows[i]; ready[i] = true; stage[i] = BUILT }
  :: atomic { (stage[last] == BUILT && second == i && version[i] == OLD && !works[i]) ->
       works[i] = true; ready[i] = true; new_rows[i] = new_rows[last] }
  :: atomic { (stage[i] == BUILT && (ready[next] || WITHOUT == SECOND_COPY)
               && ((version[last] == OLD && HAS(rows[next],rows[last])) || WITHOUT == SECOND_IS_FURTHEST)) ->
       in_flight = true; stage[i] = DECIDING }
  :: atomic { (stage[i] != IDLE) -> stage[i] = IDLE }

  /* What each node does by the database that etcd names. */
  :: atomic { (works[i] && stage[i] == IDLE && database == OLD) ->
       same_database = (same_database && WITHOUT == VOID); voided[i] = true }
  :: atomic { voided[i] -> discard(i) }
  :: atomic { (ready[i] && database == NEW) -> version[i] = NEW; rows[i] = new_rows[i]; discard(i); restart(i) }
  :: atomic { (version[i] == OLD && database == NEW && !ready[i] && LEADS(i)) ->
       version[i] = NONE; rows[i] = 0; discard(i); restart(i) }

  /* Faults. */
  :: atomic { restart(i) }
  :: atomic { !disk_is_lost ->
       disk_is_lost = true; version[i] = NONE; rows[i] = 0; tried[i] = false; discard(i); restart(i);
       if :: (leader == i) -> leader = NOBODY; same_leader = false :: else -> skip fi }
  od
}

active proctype Etcd() {
end:
  do
  :: atomic { in_flight ->
       in_flight = false;
       if :: (same_database && (same_leader || WITHOUT == LEADER_COMPARE)) -> database = NEW :: else -> skip fi }
  :: atomic { (leader != NOBODY) -> leader = NOBODY; same_leader = false }
  /* All containers are replaced, and a bootstrap keeps the database that it finds. */
  :: atomic {
       restart(0); restart(1); restart(2);
       leader = NOBODY; in_flight = false; same_leader = false; same_database = false;
       database = (EXISTS(NEW) && !(EXISTS(OLD) && WITHOUT == SUCCESSOR_WINS) -> NEW : OLD) }
  :: assert(KEEPS(0) || KEEPS(1) || KEEPS(2))
  od
}
