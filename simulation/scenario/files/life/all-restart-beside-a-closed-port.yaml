# The primary's port of PostgreSQL closes as all nodes restart, so no node knows of it when they elect.
runs: [sim]
replication: true
lasts: 4m
let: {hidden: primary}
faults:
  - {at: 1s, fault: container-killed, on: all, for: 40s}
  - {at: 2s, fault: postgres-port-closed, on: hidden}
expect:
  - {from: 2m, within: 30s, that: [{works: primary}, {not: {primary: hidden}}]}
