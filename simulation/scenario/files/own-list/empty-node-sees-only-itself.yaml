# All nodes are stopped, so DNS shows a new, empty one only itself. It waits until they are back.
runs: [sim]
list: one-name
spares: 1
lasts: 20m
kills: [one-entry-founds]
faults:
  - {at: 5s, fault: host-vanishes, on: [node-0, node-1, node-2], for: 15m}
  - {at: 10s, fault: node-starts, on: node-3}
expect:
  - {from: 14m, within: 10s, that: {says: {on: node-3, text: "3 nodes, but NODES leads to 1"}}}
  - {from: 16m, within: 3m, that: [writable, {runs_postgres: node-3}]}
never:
  - that: {clusters: "> 1"}
