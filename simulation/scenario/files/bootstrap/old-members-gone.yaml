# Three of five nodes are wiped and hear the other two. Then Flux replaces those at new addresses. No
# data is left, but the five make a new cluster only when an operator says so.
runs: [sim]
nodes: 5
spares: 2
lasts: 8m
tolerates: [one-cluster, recorded-change]
faults:
  - {at: 5s, fault: disk-lost, on: [node-0, node-1, node-2], for: 5s}
  - {at: 30s, fault: disk-lost, on: [node-3, node-4], for: 1h}
  - {at: 31s, fault: row-removed, on: [node-3, node-4]}
  - {at: 35s, fault: node-starts, on: [node-5, node-6]}
  - {at: 6m, fault: new-database, on: node-0}
expect:
  - {from: 6m, within: 90s, that: {clusters: 2}}
never:
  - {until: 6m, that: {clusters: "> 1"}}
