# The cluster lists two new nodes, whose own list lacks the cluster. It reaches them late, and they join.
runs: [sim]
list: names
spares: 2
lasts: 5m
kills: [founds-before-it-is-called]
faults:
  - {at: 1s, fault: nodes-set, on: node-0, to: [node-0, node-1, node-2, node-3]}
  - {at: 1s, fault: nodes-set, on: [node-3, node-4], to: [node-3, node-4]}
  - {at: 60s, fault: group-cut-off, on: [node-3, node-4], for: 6s}
  - {at: 60s, fault: node-starts, on: [node-3, node-4]}
expect:
  - {from: 60s, within: 3m, that: {runs_postgres: [node-3, node-4]}}
never:
  - that: {clusters: "> 1"}
