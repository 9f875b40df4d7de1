# The primary and a standby die together. The promises of the other three are enough.
runs: [sim]
replication: true
nodes: 5
lasts: 90s
let: {old: primary, a: other}
faults:
  - {name: hit, at: 15s, fault: host-vanishes, on: [old, a], for: 40s}
expect:
  - {after: hit, within: 8s, that: [{works: primary}, {not: {primary: old}}]}
  - {from: 60s, within: 30s, that: {works: all}}
never:
  - that: {removals: "> 0"}
