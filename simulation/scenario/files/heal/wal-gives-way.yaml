# The primary holds more and more WAL. It gives that up, and goes on taking writes.
runs: [sim]
replication: true
lasts: 2m
let: {old: primary}
faults:
  - {at: 1s, fault: wal-piles-up, on: old, for: 90s}
expect:
  - {from: 90s, within: 10s, that: {primary: old}}
kills: [hoards-wal]
