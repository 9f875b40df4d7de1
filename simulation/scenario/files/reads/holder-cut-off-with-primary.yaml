# Of five nodes, the primary and one standby are cut off together. The other three elect a new
# primary. The standby still follows the old one, and must stop answering reads.
runs: [real]
variables: [LOCAL_READS=on]
nodes: 5
instances: 5
lasts: 100s
let: {old: primary, neighbour: other}
faults:
  - {name: cut, at: 10s, fault: group-cut-off, on: [old, neighbour], for: 45s}
expect:
  - {after: cut, within: 45s, that: [{works: primary}, {not: {primary: old}}]}
  - {from: 56s, within: 44s, that: [{works: all}, {voters: 5}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
