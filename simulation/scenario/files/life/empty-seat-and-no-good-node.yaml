# A seat is empty, and the only new nodes are a twin and one that nobody reaches.
# The second gets the seat, because two voters survive no failure.
runs: [sim, real]
hosts: flux
spares: 2
kills: [adds-unreached-node]
lasts: 4m
let: {first: primary, gone: other}
faults:
  - {at: 1s, fault: app-killed, on: gone}
  - {at: 1s, fault: router-stops, on: node-4}
  - {at: 1m, fault: twin-starts, on: node-3, to: first, for: 60s}
  - {at: 1m, fault: app-installed, on: node-4}
expect:
  - {from: 150s, within: 80s, that: [{primary: first}, {voter: node-4}, {voters: 3}]}
never:
  - that: {member: node-3}
