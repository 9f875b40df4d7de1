# The primary's host deletes the app, and Flux starts it on another one. The new node gets the vote
# although the old one has announced a planned stop.
runs: [real]
hosts: flux
quick: true
spares: 1
lasts: 4m
let: {old: primary}
faults:
  - {name: gone, at: 1s, fault: app-wiped, on: old}
  - {after: gone, fault: row-removed, on: old}
  - {after: gone, fault: node-starts, on: node-3}
expect:
  - {after: gone, within: 3m, that: [{evicted: old}, {voter: node-3}, {voters: 3}, {works: primary}, {health: healthy}]}
never:
  - that: {removals: "> 1"}
  - that: {clusters: "> 1"}
