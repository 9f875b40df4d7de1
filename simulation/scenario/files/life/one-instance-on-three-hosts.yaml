# An app of one instance starts on three hosts, and Flux removes the two newer ones.
runs: [sim]
founded: false
replication: true
instances: 1
kills: [surplus-nodes-found]
lasts: 4m
faults:
  - {at: 1s, fault: node-starts, on: [node-0, node-1, node-2]}
  - {name: gone, at: 61s, fault: app-killed, on: [node-1, node-2]}
expect:
  - {after: gone, within: 2m, that: [{forgotten: [node-1, node-2]}, {primary: node-0}, {health: healthy}]}
never:
  - that: {voters: "> 1"}
