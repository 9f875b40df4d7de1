# Commits need two of four standbys, and three are slow. The one that commits need keeps its WAL.
runs: [sim]
replication: true
nodes: 5
lasts: 2m
let: {old: primary, a: other, b: other, c: other}
faults:
  - {at: 1s, fault: replay-lags, on: [a, b, c], for: 60s}
  - {at: 1s, fault: wal-piles-up, on: old, for: 60s}
expect:
  - {from: 90s, within: 20s, that: {works: primary}}
kills: [discards-needed-wal]
