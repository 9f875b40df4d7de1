# A change wipes both standbys' hosts. The primary has every commit, so the cluster recovers without
# an operator.
runs: [real]
hosts: flux
quick: true
lasts: 4m
let: {boss: primary, a: other, b: other}
faults:
  - {name: wiped, at: 1s, fault: app-wiped, on: [a, b], for: 1s}
expect:
  - {after: wiped, within: 230s, that: [{works: all}, {works: primary}, {health: healthy}, {voter: all}, {keeps_its_database: all}]}
never:
  - that: {clusters: "> 2"}
