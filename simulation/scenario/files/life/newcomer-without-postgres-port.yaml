# A fourth node can call out, but nobody reaches its PostgreSQL. It neither confirms commits
# nor leads when the primary is killed.
runs: [sim, real]
instances: 4
spares: 1
lasts: 3m
let: {old: primary}
faults:
  - {at: 1s, fault: postgres-port-closed, on: node-3}
  - {at: 2s, fault: app-installed, on: node-3}
  - {name: killed, at: 60s, fault: app-killed, on: old}
expect:
  - {within: 55s, that: {says: "most voters cannot reach"}}
  - {after: killed, within: 15s, that: [{works: primary}, {not: {primary: old}}]}
  - {after: killed, within: 70s, that: {evicted: old}}
never:
  - that: {primary: node-3}
  - {until: 60s, that: {member: node-3}}
  - that: {confirms: node-3}
