# The primary is replaced as sick while it goes on with its commits. None of them is lost.
runs: [sim]
replication: true
lasts: 90s
let: {old: primary}
faults:
  - {name: hit, at: 15s, fault: primary-doubted, on: old, for: 40s}
  - {at: 14s, fault: patroni-hangs, on: old, for: 10s}
expect:
  - {after: hit, within: 5s, that: [{works: primary}, {not: {primary: old}}]}
  - {from: 60s, within: 30s, that: {works: all}}
never:
  - that: {removals: "> 0"}
