# Two machines start with a list of five. They get their votes before the old nodes have that list.
runs: [sim]
list: names
spares: 2
replication: true
lasts: 5m
faults:
  - {at: 1s, fault: nodes-set, on: [node-3, node-4], to: [node-0, node-1, node-2, node-3, node-4]}
  - {at: 5s, fault: node-starts, on: [node-3, node-4]}
expect:
  - {from: 5s, within: 2m, that: [{voters: 5}, {works: [node-3, node-4]}]}
never:
  - that: {removals: "> 0"}
