# Three of five nodes return with empty disks. The primary recovers, and the other survivor joins it.
runs: [sim]
replication: true
nodes: 5
lasts: 8m
let: {old: primary, a: other, b: other, c: other}
faults:
  - {at: 5s, fault: disk-lost, on: [a, b, c], for: 10s}
expect:
  - {from: 60s, within: 60s, that: [{clusters: 2}, {primary: old}]}
  - {from: 2m, within: 6m, that: [{voters: 5}, {health: healthy}]}
never:
  - that: {clusters: "> 2"}
