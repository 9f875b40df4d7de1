# All nodes restart, with 10 s to stop
runs: [real]
settled: 2s
lasts: 150s
faults:
  - {name: hit, at: 0s, fault: app-renewed, on: all}
expect:
  - {after: hit, within: 100s, that: [{works: all}, {works: primary}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
