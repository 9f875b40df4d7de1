# The primary's host dies, and Flux starts the app on another one. That node gets the vote and a copy.
runs: [real]
hosts: flux
quick: true
spares: 1
lasts: 150s
let: {old: primary}
faults:
  - {name: gone, at: 1s, fault: host-vanishes, on: old}
  - {after: gone, fault: row-removed, on: old}
  - {after: gone, fault: node-starts, on: node-3}
expect:
  - {after: gone, within: 140s, that: [{evicted: old}, {voter: node-3}, {voters: 3}, {works: primary}, {health: healthy}]}
never:
  - that: {removals: "> 1"}
  - that: {clusters: "> 1"}
