# A node announces a planned stop and never returns, but stays listed. It is evicted only after the
# time for planned stops has passed.
runs: [sim]
spares: 1
lasts: 40m
kills: [planned-stop-ignored]
let: {leaving: other}
faults:
  - {name: stop, at: 10s, fault: planned-stop, on: leaving}
  - {at: 5m, fault: node-starts, on: node-3}
never:
  - {until: 15m, that: {removals: "> 0"}}
expect:
  - {after: stop, within: 20m, that: {evicted: leaving}}
  - {after: stop, within: 25m, that: [{voter: node-3}, {voters: 3}]}
