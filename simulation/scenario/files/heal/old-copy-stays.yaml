# A standby needs the room of its old copy, but all present copies have damage that nothing has read.
runs: [sim]
replication: true
lasts: 16m
let: {old: primary, a: other, b: other}
faults:
  - {at: 1s, fault: database-broken, on: a}
  - {at: 14m, fault: pages-rot, on: [old, a, b]}
  - {at: 850s, fault: volume-full, on: a, for: 1m}
expect:
  - {from: 15m, within: 30s, that: {says: {on: b, text: "[no-sound-copy]"}}}
kills: [deletes-unproved]
