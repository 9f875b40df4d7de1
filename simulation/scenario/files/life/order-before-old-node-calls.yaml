# The API lists only an empty newcomer, and an operator orders a new database at once. The old
# instance still runs, so the newcomer must wait for its call.
runs: [sim]
nodes: 1
instances: 1
spares: 1
kills: [founds-before-old-nodes-call]
lasts: 7m
faults:
  - {at: 1s, fault: row-removed, on: node-0}
  - {at: 1s, fault: app-installed, on: node-1}
  - {at: 3s, fault: new-database, on: node-1}
expect:
  - {from: 3m, within: 1m, that: {keeps_its_data: node-0}}
never:
  - that: {clusters: "> 1"}
