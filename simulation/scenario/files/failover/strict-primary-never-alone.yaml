# With SYNCHRONOUS=strict, commits wait for as long as no standby streams.
runs: [sim]
replication: true
strict: true
lasts: 140s
let: {old: primary}
faults:
  - {at: 5s, fault: postgres-cut-off, on: old, for: 2m}
expect:
  - {from: 125s, within: 10s, that: {primary: old}}
never:
  - {from: 8s, until: 124s, that: {primary: old}}
