# The app shrinks to one instance. Flux removes the newest node at once, and the next one later.
runs: [sim, real]
kills: [ineligible-primary-stays]
lasts: 6m
faults:
  - {at: 1s, fault: switchover-asked, on: node-1}
  - {at: 20s, fault: instances-set, with: 1}
  - {at: 21s, fault: app-removed, on: node-2}
  - {name: gone, at: 150s, fault: app-removed, on: node-1}
expect:
  - {within: 149s, that: [{voters: 1}, {voter: node-0}, {primary: node-0}, {runs_postgres: node-1}]}
  - {after: gone, within: 90s, that: [{forgotten: node-1}, {primary: node-0}, {health: healthy}]}
