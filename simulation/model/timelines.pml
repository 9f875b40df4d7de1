/* Several failovers in a row: does the position (timeline, end) elect a node with every commit?
 *
 * failover.pml shows that a primary acknowledges nothing once the next one is elected. This model
 * builds on that, so an election is one step. There are three nodes, and all are in /sync. A node
 * that is down, or is being rewound, takes no step.
 *
 * A log is a set of records, one bit each. Every reign has two: its promotion, and one commit.
 */
#ifndef REIGNS
#define REIGNS 4
#endif

short wal[3], acked;
byte length[3], timeline[3];
byte reign, leader = 3;                 /* leader: of /sync; 3: none yet */
byte claimed;                           /* /sync: the highest timeline that a winner has claimed */
byte won[3], claim[3];                  /* each node's last election, until it follows another */

#define PROMOTION(r) (1 << (2*(r)-2))
#define COMMIT(r)    (1 << (2*(r)-1))
#define PRIMARY(i)   (won[i] > 0 && (wal[i] & PROMOTION(won[i])) != 0)
#ifdef LENGTH_ONLY                      /* mutant: elections ignore the timeline */
#define AHEAD(a,b)   (length[a] > length[b])
#else
#define AHEAD(a,b)   (timeline[a] > timeline[b] || (timeline[a] == timeline[b] && length[a] > length[b]))
#endif
#ifdef NO_CLAIM                         /* mutant: PostgreSQL alone chooses the number */
#define NEXT(i)      (timeline[i] + 1)
#else
#define NEXT(i)      (claimed + 1)
#endif

active [3] proctype Node() {
  byte i = _pid;
end:
  do
  /* It wins with one vote. The leader of /sync needs none. */
  :: atomic { (reign < REIGNS && (leader == i || !AHEAD((i+1)%3,i) || !AHEAD((i+2)%3,i))) ->
       assert((wal[i] & acked) == acked);
       reign++; leader = i; claimed = NEXT(i); won[i] = reign; claim[i] = claimed }
  /* It promotes and writes, also if it was replaced meanwhile. */
  :: atomic { (won[i] > 0 && !PRIMARY(i)) ->
       wal[i] = wal[i] | PROMOTION(won[i]); length[i]++; timeline[i] = claim[i] }
  :: atomic { (PRIMARY(i) && (wal[i] & COMMIT(won[i])) == 0) ->
       wal[i] = wal[i] | COMMIT(won[i]); length[i]++ }
  /* It is rewound, follows the leader, and confirms what it gets. */
  :: atomic { (leader < 3 && leader != i && PRIMARY(leader)) ->
       won[i] = 0; claim[i] = 0;
       wal[i] = wal[leader]; length[i] = length[leader]; timeline[i] = timeline[leader];
       if :: ((wal[i] & COMMIT(reign)) != 0) -> acked = wal[i] :: else -> skip fi }
  od
}
