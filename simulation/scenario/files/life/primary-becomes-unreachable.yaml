# The primary's router stops forwarding. A standby takes over, and later a newcomer gets its vote.
runs: [sim, real]
instances: 4
spares: 1
kills: [keeps-unreachable-primary]
lasts: 6m
let: {old: primary}
faults:
  - {name: closed, at: 1s, fault: router-stops, on: old}
  - {at: 70s, fault: app-installed, on: node-3}
expect:
  - {after: closed, within: 60s, that: [{works: primary}, {not: {primary: old}}]}
  - {after: closed, within: 5m, that: [{voter: node-3}, {voters: 3}, {not: {confirms: old}}, {runs_postgres: old}]}
never:
  - {until: 2m, that: {removals: "> 0"}}
  - that: {removals: "> 1"}
