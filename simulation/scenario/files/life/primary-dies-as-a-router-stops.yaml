# A synchronous standby becomes unreachable, and the primary is deleted before that standby knows it.
# The other standby becomes the primary.
runs: [sim]
replication: true
kills: [wins-without-callback]
lasts: 3m
let: {old: primary, hidden: other, last: other}
faults:
  - {at: 1s, fault: router-stops, on: hidden}
  - {name: killed, at: 8s, fault: app-killed, on: old}
expect:
  - {after: killed, within: 90s, that: {primary: last}}
never:
  - that: {primary: hidden}
