# Only one standby has the last commits, and has not replayed them. It restarts while the primary is
# lost. The other standby has replayed more, and must not win.
runs: [sim]
replication: true
lasts: 90s
let: {old: primary, a: other, b: other}
faults:
  - {at: 1s, fault: replay-lags, on: a, for: 10m}
  - {at: 5s, fault: postgres-cut-off, on: b, for: 5s}
  - {at: 9s, fault: host-vanishes, on: old}
  - {at: 9s, fault: container-killed, on: a, for: 2s}
expect:
  - {from: 12s, within: 75s, that: {primary: a}}
kills: [votes-with-replayed-wal]
