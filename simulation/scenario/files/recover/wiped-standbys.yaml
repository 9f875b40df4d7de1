# Both standbys return with empty disks. The primary has every commit, and needs no operator.
runs: [sim]
replication: true
lasts: 6m
let: {old: primary, a: other, b: other}
faults:
  - {at: 5s, fault: disk-lost, on: a, for: 10s}
  - {at: 7s, fault: disk-lost, on: b, for: 20s}
expect:
  - {from: 60s, within: 60s, that: [{clusters: 2}, {primary: old}]}
  - {from: 2m, within: 4m, that: [{voters: 3}, {health: healthy}]}
never:
  - that: {clusters: "> 2"}
