# A learner answers, but its etcd gets no new changes. It is removed after a while, even if the
# remover changes, so that another node can join.
runs: [sim]
nodes: 3
spares: 2
instances: 4
lasts: 25m
kills: [stuck-learner-stays]
let: {dead: other}
faults:
  - {at: 10s, fault: host-vanishes, on: dead}
  - {at: 10s, fault: row-removed, on: dead}
  - {at: 4m, fault: etcd-falls-behind, on: node-3}
  - {at: 5m, fault: node-starts, on: node-3}
  - {name: added, when: learner_add_called, fault: row-removed, on: node-3}
  - {after: added, at: 1m, fault: node-starts, on: node-4}
  - {after: added, at: 5m, fault: daemon-killed, on: remover, for: 1m}
expect:
  - {after: added, from: 2m, within: 1m, that: [{says: {on: node-4, text: "the one learner slot"}}]}
  - {after: added, within: 12m, that: [{voter: node-4}, {voters: 3}, {members: 3}]}
never:
  - that: {voter: node-3}
