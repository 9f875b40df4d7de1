# Two nodes restart with lists that lack the third. It stays a voter.
runs: [sim]
list: names
lasts: 20m
faults:
  - {at: 5s, fault: nodes-set, on: node-0, to: [node-0, node-1]}
  - {at: 60s, fault: nodes-set, on: node-1, to: [node-0, node-1]}
expect:
  - {from: 19m, within: 10s, that: [{voters: 3}, {works: all}]}
never:
  - that: {removals: "> 0"}
