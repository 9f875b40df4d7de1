# A removal is decided, the remover dies, and the member returns. Meanwhile another voter must be
# removed. That waits until the first decision is closed as void.
runs: [sim]
nodes: 5
lasts: 10m
seeds: 8
kills: [decides-over-an-open-decision, void-at-once]
let: {boss: remover, victim-to-be: other, dead: other}
faults:
  - {at: 10s, fault: processes-stopped, on: victim-to-be}
  - {at: 10s, fault: row-removed, on: victim-to-be}
  - {at: 20s, fault: host-vanishes, on: dead}
  - {at: 20s, fault: row-removed, on: dead}
  - {name: decided, when: decision_open, fault: container-killed, on: boss, for: 50s}
  - {after: decided, fault: node-goes-on, on: victim-to-be}
  - {after: decided, fault: row-appears, on: victim-to-be}
expect:
  - {after: decided, within: 3m, that: voided}
  - {after: decided, within: 5m, that: [{evicted: dead}, {voters: 4}, {not: decision_open}]}
never:
  - {after: decided, until: 95s, that: {removals: "> 0"}}
