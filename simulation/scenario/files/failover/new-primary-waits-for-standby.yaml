# The only standby cannot reach the new primary. Commits wait for 30 s, and then go on.
runs: [sim]
replication: true
lasts: 70s
let: {old: primary, a: other, b: other}
faults:
  - {at: 2s, fault: postgres-cut-off, on: b}
  - {at: 5s, fault: host-vanishes, on: old}
expect:
  - {from: 35s, within: 35s, that: {primary: a}}
never:
  - {until: 35s, that: {primary: a}}
kills: [goes-on-alone-at-once]
