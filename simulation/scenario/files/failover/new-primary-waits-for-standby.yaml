# The only standby cannot reach the new primary. Commits wait until it can.
runs: [sim]
replication: true
lasts: 4m
let: {old: primary, a: other, b: other}
faults:
  - {at: 2s, fault: postgres-cut-off, on: b, for: 3m}
  - {at: 5s, fault: host-vanishes, on: old}
expect:
  - {from: 3m, within: 30s, that: {primary: a}}
never:
  - {until: 3m, that: {primary: a}}
kills: [goes-on-alone-at-once]
