# Three instances become five, then one, then three, and no founder is left. Nobody runs a command.
runs: [sim, real]
hosts: flux
spares: 5
lasts: 15m
faults:
  - {at: 1s, fault: instances-set, with: 5}
  - {at: 2s, fault: app-installed, on: node-3}
  - {at: 20s, fault: app-installed, on: node-4}
  - {name: five, when: [{voters: 5}, {health: healthy}], fault: instances-set, with: 1}
  - {after: five, at: 1s, fault: app-removed, on: node-4}
  - {name: one, after: five, when: {voters: 1}, fault: app-killed, on: node-3}
  - {after: one, at: 15s, fault: app-removed, on: node-2}
  - {after: one, at: 30s, fault: app-removed, on: node-1}
  - {name: three, after: one, when: [{forgotten: node-1}, {health: healthy}], fault: instances-set, with: 3}
  - {after: three, at: 1s, fault: app-installed, on: node-5}
  - {after: three, at: 20s, fault: app-installed, on: node-6}
  - {name: last, after: three, when: [{voters: 3}, {health: healthy}], fault: app-removed, on: node-0}
  - {after: last, at: 10s, fault: app-installed, on: node-7}
expect:
  - after: last
    within: 3m
    that: [{voter: [node-5, node-6, node-7]}, {members: 3}, {forgotten: [node-0, node-1, node-2, node-3, node-4]}, {health: healthy}]
never:
  - that: {clusters: "> 1"}
