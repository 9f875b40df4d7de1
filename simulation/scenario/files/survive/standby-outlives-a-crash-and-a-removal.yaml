# One host crashes for good, and keeps its row. Then Flux removes the primary.
runs: [sim, real]
hosts: flux
spares: 1
lasts: 7m
let: {p: primary, a: other, b: other}
faults:
  - {at: 1s, fault: host-vanishes, on: a}
  - {name: lost, at: 1m, fault: app-killed, on: p}
  - {after: lost, at: 20s, fault: app-installed, on: node-3}
expect:
  - {after: lost, from: 30s, within: 150s, that: [{clusters: 2}, {primary: b}]}
  - {after: lost, from: 30s, within: 270s, that: [{clusters: 2}, {confirms: node-3}]}
never:
  - that: {clusters: "> 2"}
