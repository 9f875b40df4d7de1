# The primary and one standby lose their disks. The other standby lacks commits, so it waits.
runs: [sim]
replication: true
lasts: 5m
kills: [any-standby-recovers]
let: {old: primary, a: other, b: other}
faults:
  - {at: 3s, fault: postgres-cut-off, on: b, for: 10s}
  - {at: 5s, fault: disk-lost, on: [old, a], for: 10s}
expect:
  - {from: 4m, within: 30s, that: {says: {on: b, text: "If it must go on without a proof"}}}
never:
  - that: {clusters: "> 1"}
