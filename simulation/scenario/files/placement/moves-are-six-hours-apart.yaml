# The application moves on right after the primary has come to it, and all daemons restart. The primary follows after six hours.
runs: [sim]
replication: true
seeds: 1
lasts: 390m
let: {old: primary, first: other, second: other}
faults:
  - {at: 0s, fault: hosts-far-apart}
  - {at: 1s, fault: clients-work, on: first, for: 12m}
  - {at: 12m, fault: clients-work, on: second}
  - {at: 14m, fault: daemon-killed, on: [old, first, second], for: 2s}
expect:
  - {from: 10m, within: 90s, that: {primary: first}}
  - {from: 370m, within: 10m, that: {primary: second}}
never:
  - {until: 370m, that: {primary: second}}
