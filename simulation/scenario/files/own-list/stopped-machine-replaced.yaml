# A machine is shut down for good, and its name no longer resolves. A new one takes its vote,
# although only its own list has it.
runs: [sim]
list: names
spares: 1
replication: true
lasts: 5m
faults:
  - {at: 5s, fault: planned-stop, on: node-2}
  - {at: 20s, fault: nodes-set, on: node-3, to: [node-0, node-1, node-3]}
  - {at: 30s, fault: node-starts, on: node-3}
expect:
  - {from: 30s, within: 2m, that: [{evicted: node-2}, {voters: 3}, {works: node-3}]}
never:
  - that: {removals: "> 1"}
