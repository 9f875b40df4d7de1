# Three of five nodes are wiped and hear the other two. Then Flux replaces those at new addresses. No
# data is left, and the five make no empty database in its place.
runs: [sim]
nodes: 5
spares: 2
lasts: 6m
faults:
  - {at: 5s, fault: disk-lost, on: [node-0, node-1, node-2], for: 5s}
  - {at: 30s, fault: disk-lost, on: [node-3, node-4], for: 1h}
  - {at: 31s, fault: row-removed, on: [node-3, node-4]}
  - {at: 35s, fault: node-starts, on: [node-5, node-6]}
never:
  - {that: {clusters: "> 1"}}
