# The primary is cut off for an hour, and all nodes stay listed. Nobody recovers anything.
runs: [sim]
replication: true
seeds: 2
lasts: 70m
let: {p: primary, a: other, b: other}
faults:
  - {at: 1s, fault: host-cut-off, on: p, for: 1h}
  - {at: 1s, fault: host-cut-off, on: a, for: 1h}
expect:
  - {from: 1h, within: 5m, that: {health: healthy}}
never:
  - that: {clusters: "> 1"}
