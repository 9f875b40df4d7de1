# Flux removes the voter of two instances. The learner has confirmed every commit.
runs: [sim, real]
hosts: flux
nodes: 2
spares: 1
lasts: 7m
let: {first: leader, second: learner}
faults:
  - {name: lost, at: 1s, fault: app-killed, on: first}
  - {after: lost, at: 20s, fault: app-installed, on: node-2}
expect:
  - {after: lost, from: 30s, within: 150s, that: [{clusters: 2}, {primary: second}]}
  - {after: lost, from: 30s, within: 270s, that: [{confirms: node-2}, {health: healthy}]}
never:
  - that: {clusters: "> 2"}
