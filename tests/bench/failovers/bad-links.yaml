# Five nodes, `bad-links`, host vanishes
runs: [real]
nodes: 5
settled: 2s
lasts: 150s
let: {old: primary}
faults:
  - {at: 0s, fault: bad-links, on: all}
  - {name: hit, at: 8s, fault: host-vanishes, on: old}
expect:
  - {after: hit, within: 100s, that: [{works: primary}, {not: {primary: old}}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
