# A standby does not start because of a file, beside a healthy cluster. It keeps its data.
runs: [sim]
replication: true
lasts: 2m
let: {old: primary, a: other}
faults:
  - {at: 1s, fault: lock-file-left, on: a}
expect:
  - {from: 1m, within: 30s, that: {primary: old}}
