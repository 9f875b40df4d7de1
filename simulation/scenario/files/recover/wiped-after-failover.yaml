# The standbys replace a primary that is cut off, take commits, and lose their disks. By its own copy
# of etcd the old primary still leads, but it has no proof, and waits.
runs: [sim]
replication: true
lasts: 5m
kills: [recovers-after-silence]
let: {old: primary, a: other, b: other}
faults:
  - {at: 5s, fault: host-cut-off, on: old, for: 50s}
  - {at: 50s, fault: disk-lost, on: [a, b], for: 10s}
expect:
  - {from: 4m, within: 30s, that: {says: {on: old, text: "If it must go on without a proof"}}}
never:
  - that: {clusters: "> 1"}
