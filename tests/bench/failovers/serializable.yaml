# Primary killed, serializable by default
runs: [real]
variables: POSTGRES_SETTINGS=default_transaction_isolation=serializable
settled: 2s
lasts: 150s
let: {old: primary}
faults:
  - {name: hit, at: 0s, fault: container-killed, on: old}
expect:
  - {after: hit, within: 100s, that: [{works: primary}, {not: {primary: old}}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
