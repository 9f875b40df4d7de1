# The old primary returns after a recovery, with commits that no other node has. It joins, and keeps that database.
runs: [sim]
replication: true
lasts: 5m
let: {old: primary, a: other, b: other}
faults:
  - {at: 1s, fault: postgres-cut-off, on: a, for: 10s}
  - {at: 5s, fault: host-vanishes, on: old, for: 150s}
  - {at: 5s, fault: disk-lost, on: b, for: 100s}
  - {at: 60s, fault: recover, on: a, to: [old, b]}
expect:
  - {from: 4m, within: 30s, that: [{primary: a}, {voters: 3}]}
kills: [deletes-own-commits]
