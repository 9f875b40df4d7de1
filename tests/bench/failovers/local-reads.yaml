# Primary killed, with LOCAL_READS=on and readers at each node
runs: [real]
variables: [LOCAL_READS=on]
settled: 2s
lasts: 150s
let: {old: primary}
faults:
  # The harness needs some time without a fault, in which it checks that the reads are local.
  - {name: hit, at: 10s, fault: container-killed, on: old}
expect:
  - {after: hit, within: 100s, that: [{works: primary}, {not: {primary: old}}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
