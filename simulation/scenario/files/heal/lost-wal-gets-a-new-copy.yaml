# A standby has lost its WAL. It clones the primary, once that has read all its pages.
runs: [sim]
replication: true
lasts: 3m
let: {old: primary, a: other, b: other}
faults:
  - {at: 2s, fault: wal-lost, on: a}
expect:
  - {from: 10s, within: 10s, that: {says: {on: b, text: "[not-confirming]"}}}
  - {from: 2m, within: 30s, that: [{primary: old}, {health: healthy}]}
