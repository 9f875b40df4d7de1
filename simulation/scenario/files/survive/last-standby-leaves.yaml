# An operator shrinks the cluster to one node. Commits do not wait for the standby that has left.
runs: [sim, real]
nodes: 2
lasts: 90s
let: {p: primary, a: learner}
faults:
  - {name: leaves, at: 1s, fault: node-leaves, on: a}
  - {name: stopped, after: leaves, when: {members: 1}, fault: planned-stop, on: a}
expect:
  - {after: stopped, from: 5s, within: 3s, that: {primary: p}}
