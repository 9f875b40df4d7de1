# Primary and a standby of five killed
runs: [real]
nodes: 5
# A standby that has just joined counts against a second loss only after Patroni's next loop.
settled: 7s
lasts: 150s
let: {old: primary, a: other}
faults:
  - {name: hit, at: 0s, fault: container-killed, on: [old, a]}
expect:
  - {after: hit, within: 100s, that: [{works: primary}, {not: {primary: old}}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
