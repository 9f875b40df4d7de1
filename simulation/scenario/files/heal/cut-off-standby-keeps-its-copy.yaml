# A standby stands still for minutes, because only its replication is cut. It keeps its copy, and streams again afterwards.
runs: [sim]
replication: true
lasts: 8m
let: {old: primary, a: other}
faults:
  - {at: 2s, fault: postgres-cut-off, on: a, for: 6m}
expect:
  - {from: 40s, within: 20s, that: {says: {on: a, text: "does not reach the primary"}}}
  - {from: 7m, within: 30s, that: [{primary: old}, {health: healthy}]}
kills: [repairs-behind-a-cut]
