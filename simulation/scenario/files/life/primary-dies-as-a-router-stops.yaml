# A synchronous standby becomes unreachable, and the primary is deleted before it has noticed.
# The other standby ends up as the primary.
runs: [sim]
replication: true
lasts: 4m
let: {old: primary, hidden: other, last: other}
faults:
  - {at: 1s, fault: router-stops, on: hidden}
  - {at: 8s, fault: app-killed, on: old}
expect:
  - {from: 2m, within: 1m, that: {primary: last}}
