# One of three voters is unreachable, and Flux moves another. The remover cannot ask the first one's
# etcd, but has its vote.
runs: [sim, real]
spares: 1
lasts: 8m
let: {boss: remover, hidden: other, gone: other}
faults:
  - {at: 1s, fault: router-stops, on: hidden}
  - {name: moved, at: 80s, fault: app-removed, on: gone}
  - {after: moved, fault: app-installed, on: node-3}
expect:
  - {after: moved, within: 62s, that: {evicted: gone}}
  - {after: moved, within: 6m, that: [{voter: node-3}, {works: primary}]}
