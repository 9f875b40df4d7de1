# Flux removes the primary and a standby at once. The other standby may lack commits, so it waits
# first, and then says from when.
runs: [sim, real]
hosts: flux
quick: true
may_lose: true
spares: 2
lasts: 7m
let: {p: primary, a: other, b: other}
faults:
  - {at: 1s, fault: postgres-cut-off, on: b, for: 5s}
  - {name: lost, at: 4s, fault: app-killed, on: [p, a]}
  - {after: lost, at: 20s, fault: app-installed, on: node-3}
  - {after: lost, at: 40s, fault: app-installed, on: node-4}
expect:
  - {after: lost, from: 45s, within: 30s, that: {says: {on: b, text: in which a lost node may return}}}
  - {after: lost, from: 30s, within: 150s, that: [{clusters: 2}, {primary: b}]}
  - {after: lost, from: 30s, within: 270s, that: [{clusters: 2}, {voters: 3}, {confirms: node-3}, {says: may be missing}]}
never:
  - that: {clusters: "> 2"}
  - {until: 70s, that: {clusters: 2}}
