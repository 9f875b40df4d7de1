# The winner of an election is frozen just before its promotion, and is replaced. It continues, ends
# its promotion, and writes WAL that no standby confirms. That WAL must not win the next election.
runs: [sim]
replication: true
lasts: 150s
let: {old: primary, a: other, b: other}
faults:
  - {at: 1s, fault: winner-stops-before-promotion, on: a, for: 15s}
  - {at: 1s, fault: postgres-cut-off, on: b, for: 6s}
  - {at: 2s, fault: switchover, on: a}
  - {at: 15s, fault: host-cut-off, on: a, for: 6s}
  - {at: 20s, fault: patroni-hangs, on: a, for: 50s}
  - {at: 24s, fault: winner-hangs-with-its-votes, on: b, for: 70s}
  - {at: 25s, fault: host-vanishes, on: primary}
expect:
  - {from: 80s, within: 70s, that: {works: primary}}
never:
  - that: {primary: a}
kills: [uses-a-timeline-twice]
