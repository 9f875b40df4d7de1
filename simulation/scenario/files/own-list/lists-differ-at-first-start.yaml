# Five nodes start with lists that share one node, which comes late. They found one cluster.
runs: [sim]
list: names
nodes: 5
founded: false
lasts: 12m
faults:
  - {at: 1s, fault: nodes-set, on: [node-0, node-1], to: [node-0, node-1, node-2]}
  - {at: 1s, fault: nodes-set, on: [node-3, node-4], to: [node-2, node-3, node-4]}
  - {at: 2s, fault: node-starts, on: [node-0, node-1, node-3, node-4]}
  - {at: 5m, fault: node-starts, on: node-2}
expect:
  - {from: 5m, within: 5m, that: [{voters: 5}, {works: all}]}
never:
  - that: {clusters: "> 1"}
  - {until: 5m, that: {clusters: "> 0"}}
