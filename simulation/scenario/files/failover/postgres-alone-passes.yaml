# A firewall lets only PostgreSQL through between the primary and both others. They replace it, and
# it must not acknowledge rows that the new primary lacks.
runs: [sim, real]
lasts: 120s
faults:
  - {at: 5s, fault: all-but-postgres-cut-off, on: primary, for: 2s}
  - {at: 22s, when: {works: primary}, fault: all-but-postgres-cut-off, on: primary, for: 2500ms}
  - {at: 39s, when: {works: primary}, fault: all-but-postgres-cut-off, on: primary, for: 3s}
  - {name: cut, at: 56s, when: {works: primary}, fault: all-but-postgres-cut-off, on: primary, for: 30s}
expect:
  - {after: cut, from: 8s, within: 22s, that: {works: primary}}
  - {from: 88s, within: 32s, that: [{works: all}, {voters: 3}, {works: primary}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
