# Primary cut off, while clients still reach it
runs: [real]
settled: 2s
lasts: 150s
let: {old: primary}
faults:
  # Long enough for its Patroni to make it a standby.
  - {name: hit, at: 0s, fault: host-cut-off, on: old, for: 20s}
expect:
  - {after: hit, from: 20s, within: 100s, that: [{works: primary}, {not: {primary: old}}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
