# An operator promotes a node that lacks commits. The nodes that have them return, and keep them.
runs: [sim]
replication: true
nodes: 5
lasts: 15m
let: {p: primary, a: other, b: other, c: other, d: other}
faults:
  - {at: 1s, fault: postgres-cut-off, on: [a, c, d], for: 60s}
  - {at: 50s, fault: host-vanishes, on: [p, b], for: 2m}
  - {at: 100s, fault: failover-forced, on: a}
expect:
  - {from: 100s, within: 60s, that: {primary: a}}
  - {from: 4m, within: 10m, that: [{confirms: p}, {confirms: b}]}
kills: [rewinds-after-a-loss]
