# WAL piles up for an absent standby, and no other copy is sound. It goes only when writes need its room.
runs: [sim]
replication: true
lasts: 2m
let: {old: primary, a: other, b: other}
faults:
  - {at: 1s, fault: pages-rot, on: [old, a, b]}
  - {at: 2s, fault: wal-piles-up, on: old, for: 90s}
expect:
  - {from: 90s, within: 10s, that: {primary: old}}
kills: [discards-unproved, discards-all-at-once]
