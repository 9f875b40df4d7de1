# A new primary killed as soon as the cluster is healthy
runs: [real]
settled: 0s
lasts: 150s
let: {old: primary}
faults:
  - {name: hit, at: 0s, fault: container-killed, on: old}
expect:
  - {after: hit, within: 100s, that: [{works: primary}, {not: {primary: old}}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
