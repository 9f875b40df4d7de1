# Flux removes the standbys two minutes apart, before a replacement has started.
runs: [sim, real]
hosts: flux
spares: 2
lasts: 8m
let: {p: primary, a: other, b: other}
faults:
  - {at: 1s, fault: app-removed, on: a}
  - {name: lost, at: 2m, fault: app-killed, on: b}
  - {after: lost, at: 20s, fault: app-installed, on: node-3}
  - {after: lost, at: 40s, fault: app-installed, on: node-4}
expect:
  - {after: lost, from: 30s, within: 150s, that: [{clusters: 2}, {primary: p}]}
  - {after: lost, from: 30s, within: 270s, that: [{clusters: 2}, {voters: 3}, {confirms: node-3}, {health: healthy}]}
never:
  - that: {clusters: "> 2"}
