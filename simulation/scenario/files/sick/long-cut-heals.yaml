# All of etcd's links are cut for 28 s. TCP would send again only 23 s after they have healed.
runs: [real]
lasts: 120s
faults:
  - {name: cut, at: 1s, fault: etcd-cut-off, on: all, for: 28s}
expect:
  - {after: cut, from: 28s, within: 18s, that: [{works: all}, {works: primary}]}
never:
  - that: {removals: "> 0"}
