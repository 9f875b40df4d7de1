# A synchronous standby becomes unreachable, and the primary is deleted soon afterwards.
# The other standby ends up as the primary.
runs: [sim]
replication: true
lasts: 4m
let: {old: primary, hidden: other, last: other}
faults:
  - {at: 1s, fault: router-stops, on: hidden}
  - {at: 25s, fault: app-killed, on: old}
expect:
  - {from: 2m, within: 1m, that: {primary: last}}
