# No PostgreSQL starts, and the logs call it damage. Each node clears or restarts, and keeps its data.
runs: [sim]
replication: true
lasts: 3m
let: {old: primary, a: other, b: other}
faults:
  - {at: 1s, fault: lock-file-left, on: [old, a]}
  - {at: 1s, fault: orphan-left, on: b}
expect:
  - {from: 2m, within: 30s, that: [{works: primary}, {voters: 3}]}
