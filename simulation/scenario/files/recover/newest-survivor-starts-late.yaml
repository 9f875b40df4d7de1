# Three of five nodes are lost for good. After the recovery, PostgreSQL starts late on the survivor
# that has the last commits. The other survivor must wait for it.
runs: [sim]
replication: true
nodes: 5
lasts: 3m
let: {old: primary, a: other, b: other, c: other, d: other}
faults:
  - {at: 1s, fault: postgres-cut-off, on: b, for: 10s}
  - {at: 5s, fault: disk-lost, on: [old, c, d], for: 5s}
  - {at: 60s, fault: recover, on: a, to: [old, c, d]}
  - {at: 61s, fault: postgres-killed, on: a}
  - {at: 61s, fault: patroni-hangs, on: a, for: 1s, every: 500ms, times: 80}
expect:
  - {from: 100s, within: 80s, that: {primary: a}}
kills: [first-survivor-leads]
