# The primary's Patroni finds no standby, hangs, and finds none again. They have streamed in between, so commits still wait.
runs: [sim]
replication: true
lasts: 3m
let: {p: primary, a: other, b: other}
faults:
  - {at: 1s, fault: postgres-cut-off, on: p, for: 20s}
  - {at: 19s, fault: patroni-hangs, on: p, for: 45s}
  - {at: 19s, fault: patroni-hangs, on: a, for: 80s}
  - {at: 19s, fault: patroni-hangs, on: b, for: 80s}
  - {at: 50s, fault: postgres-cut-off, on: p, for: 2m}
expect:
  - {from: 90s, within: 30s, that: {primary: p}}
kills: [counts-unwatched-time]
