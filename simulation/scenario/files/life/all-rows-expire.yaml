# The old nodes run, but the API lists only three empty newcomers. These get the data and take over,
# before Flux deletes the old nodes.
runs: [sim, real]
spares: 3
lasts: 9m
faults:
  - {at: 1s, fault: row-removed, on: [node-0, node-1, node-2]}
  - {at: 1s, fault: app-installed, on: [node-3, node-4, node-5]}
  - {name: gone, when: [{voter: [node-3, node-4, node-5]}, {voters: 3}], delay: 10s, fault: app-killed, on: [node-0, node-1, node-2]}
expect:
  - {after: gone, within: 2m, that: [{forgotten: [node-0, node-1, node-2]}, {works: primary}, {health: healthy}]}
never:
  - that: {clusters: "> 1"}
  - that: {voters: "< 3"}
