# A standby has its votes, and hangs. Another node leads, acknowledges commits and is lost. The
# standby continues and finds the leader key free, but its votes are too old.
runs: [sim]
replication: true
lasts: 150s
let: {old: primary, a: other, b: other}
faults:
  - {at: 1s, fault: winner-hangs-with-its-votes, on: a, for: 90s}
  - {at: 2s, fault: switchover, on: a}
  - {at: 50s, fault: patroni-hangs, on: [old, b], for: 50s}
  - {at: 51s, fault: host-vanishes, on: primary}
expect:
  - {from: 100s, within: 50s, that: {works: primary}}
kills: [wins-with-old-votes]
