# Replication returns while the voters are about to find the primary unreachable. Whether it stays
# is then a matter of chance. Either way no row may be lost, and all nodes must work again.
runs: [sim, real]
lasts: 7m
faults:
  - {name: first, at: 5s, fault: postgres-cut-off, on: primary, for: 20s}
  - {name: second, after: first, at: 21s, when: [{works: all}, {health: healthy}], delay: 5s, fault: postgres-cut-off, on: primary, for: 24s}
  - {name: third, after: second, at: 25s, when: [{works: all}, {health: healthy}], delay: 5s, fault: postgres-cut-off, on: primary, for: 28s}
  - {name: fourth, after: third, at: 29s, when: [{works: all}, {health: healthy}], delay: 5s, fault: postgres-cut-off, on: primary, for: 32s}
expect:
  - {after: first, from: 21s, within: 30s, that: [{works: all}, {works: primary}]}
  - {after: second, from: 25s, within: 30s, that: [{works: all}, {works: primary}]}
  - {after: third, from: 29s, within: 30s, that: [{works: all}, {works: primary}]}
  - {after: fourth, from: 33s, within: 30s, that: [{works: all}, {works: primary}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
