# The candidate of a switchover lacks the last commits, and the primary dies. The other standby wins.
runs: [sim]
replication: true
lasts: 60s
let: {old: primary, a: other, b: other}
faults:
  - {at: 2s, fault: postgres-cut-off, on: b, for: 5s}
  - {at: 5s, fault: switchover, on: b}
  - {at: 5500ms, fault: host-vanishes, on: old}
expect:
  - {from: 8s, within: 50s, that: {primary: a}}
kills: [candidate-needs-no-votes]
