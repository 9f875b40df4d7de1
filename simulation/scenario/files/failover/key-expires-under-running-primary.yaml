# The loops of two Patronis hang. The leader key expires, but one standby still confirms the
# primary's commits. Its vote must not count.
runs: [sim]
replication: true
lasts: 90s
let: {old: primary, a: other, b: other}
faults:
  - {at: 1s, fault: patroni-hangs, on: old, for: 50s}
  - {at: 1s, fault: all-but-postgres-cut-off, on: old, to: a, for: 50s}
  - {at: 14s, fault: patroni-hangs, on: b, for: 30s}
expect:
  - {from: 60s, within: 30s, that: {works: primary}}
kills: [votes-while-following]
