# The primary and one standby have damaged pages. The sound standby takes over, and both get its copy.
runs: [sim]
replication: true
lasts: 3m
let: {old: primary, a: other, b: other}
faults:
  - {at: 1s, fault: pages-damaged, on: [old, a]}
expect:
  - {from: 2s, within: 30s, that: {primary: b}}
  - {from: 2m, within: 30s, that: [{primary: b}, {works: primary}]}
