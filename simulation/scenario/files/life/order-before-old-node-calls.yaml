# The API lists only an empty newcomer, and an operator orders a new database at once. The old
# instance still runs, so the newcomer must wait for its call. It then gets the data and takes over.
runs: [sim]
replication: true
nodes: 1
instances: 1
spares: 1
kills: [founds-before-old-nodes-call]
lasts: 7m
faults:
  - {at: 1s, fault: row-removed, on: node-0}
  - {at: 1s, fault: app-installed, on: node-1}
  - {at: 3s, fault: new-database, on: node-1}
  - {name: gone, when: [{voter: node-1}, {voters: 1}], fault: app-killed, on: node-0}
expect:
  - {after: gone, within: 2m, that: [{forgotten: node-0}, {primary: node-1}, {health: healthy}]}
never:
  - that: {clusters: "> 1"}
