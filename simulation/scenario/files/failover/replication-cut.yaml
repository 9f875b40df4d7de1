# Replication fails between all nodes, while gossip and etcd work. The primary stays the primary.
# life/replication-cut-heals-late has longer cuts.
runs: [sim, real]
lasts: 45s
let: {boss: primary}
faults:
  - {name: cut, at: 5s, fault: postgres-cut-off, on: boss, for: 15s}
expect:
  - {after: cut, from: 16s, within: 24s, that: [{primary: boss}, {works: all}]}
never:
  - that: {removals: "> 0"}
