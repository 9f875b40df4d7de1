# The primary needs 100 s for its planned restart. It stays the primary.
runs: [sim]
replication: true
lasts: 4m
let: {old: primary, a: other}
faults:
  - {at: 1s, fault: restart-is-slow, on: old, for: 100s}
  - {at: 5s, fault: restart-ordered, on: a}
expect:
  - {from: 3m, within: 30s, that: {primary: old}}
kills: [restart-is-sickness]
