# A standby has lost its WAL, and the two others have damage that nothing has read. Its copy stays.
runs: [sim]
replication: true
lasts: 3m
let: {old: primary, a: other, b: other}
faults:
  - {at: 1s, fault: pages-rot, on: [old, b]}
  - {at: 2s, fault: wal-lost, on: a}
expect:
  - {from: 2m, within: 10s, that: [{primary: old}, {says: {on: b, text: "keeps an older copy"}}]}
kills: [unread-is-sound, sets-aside-unproved]
