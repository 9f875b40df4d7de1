# The primary cannot commit. Its Patroni works, and must not take the leader key back.
runs: [sim]
replication: true
lasts: 90s
let: {old: primary}
faults:
  - {name: hit, at: 15s, fault: primary-sick, on: old, for: 40s}
expect:
  - {after: hit, within: 14s, that: [{works: primary}, {not: {primary: old}}]}
  - {from: 60s, within: 30s, that: {works: all}}
never:
  - that: {removals: "> 0"}
