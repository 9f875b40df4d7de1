# The only instance runs, but the API lists an empty newcomer instead. That gets the data and takes over.
runs: [sim, real]
nodes: 1
instances: 1
spares: 1
lasts: 7m
faults:
  - {at: 1s, fault: row-removed, on: node-0}
  - {at: 1s, fault: app-installed, on: node-1}
  - {name: gone, when: [{voter: node-1}, {voters: 1}], fault: app-killed, on: node-0}
expect:
  - {after: gone, within: 2m, that: [{forgotten: node-0}, {primary: node-1}, {health: healthy}]}
never:
  - that: {clusters: "> 1"}
