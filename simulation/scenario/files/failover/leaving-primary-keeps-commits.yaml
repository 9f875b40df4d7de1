# The primary's node leaves while clients write. A standby takes over with every commit.
runs: [sim]
replication: true
lasts: 90s
let: {old: primary}
faults:
  - {at: 5s, fault: node-leaves, on: old}
expect:
  - {from: 20s, within: 70s, that: [{evicted: old}, {works: primary}]}
