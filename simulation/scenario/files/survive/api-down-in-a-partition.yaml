# The primary is cut off for long, and the Flux API accepts no connection.
runs: [sim]
replication: true
quick: true
lasts: 15m
let: {p: primary, a: other, b: other}
faults:
  - {at: 1s, fault: api-down, for: 10m}
  - {at: 2s, fault: host-cut-off, on: p, for: 10m}
expect:
  - {from: 10m, within: 5m, that: {health: healthy}}
never:
  - that: {clusters: "> 1"}
