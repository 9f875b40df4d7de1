# Only PostgreSQL killed
runs: [real]
settled: 2s
lasts: 150s
faults:
  - {name: hit, at: 0s, fault: postgres-killed, on: primary}
expect:
  - {after: hit, from: 3s, within: 100s, that: {works: primary}}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
