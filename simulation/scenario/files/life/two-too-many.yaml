# Two hosts too many install the app, and an operator asks for a switchover to one of them.
# The cluster does not depend on them when Flux removes both.
runs: [sim, real]
spares: 2
kills: [trusts-surplus-node, switches-to-surplus]
lasts: 3m
let: {first: primary}
faults:
  - {at: 1s, fault: app-installed, on: [node-3, node-4]}
  - {at: 50s, fault: switchover-asked, on: node-3}
  - {name: gone, at: 70s, fault: app-removed, on: [node-3, node-4]}
expect:
  - {from: 40s, within: 25s, that: [{runs_postgres: [node-3, node-4]}, {health: healthy}]}
  - {after: gone, within: 62s, that: [{forgotten: [node-3, node-4]}, {primary: first}, {health: healthy}]}
never:
  - that: {primary: node-3}
  - that: {confirms: node-3}
  - that: {confirms: node-4}
  - that: {members: "> 3"}
