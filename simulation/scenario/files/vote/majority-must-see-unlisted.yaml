# A dead voter is unlisted, but three voters have just restarted and cannot confirm that yet. The
# eviction waits until a majority can.
runs: [sim]
nodes: 5
lasts: 6m
seeds: 6
let: {boss: remover, dead: other, a: other, b: other, c: other}
faults:
  - {at: 10s, fault: host-vanishes, on: dead}
  - {at: 10s, fault: row-removed, on: dead}
  - {at: 29s, fault: daemon-killed, on: [a, b, c], for: 1s}
expect:
  - {from: 45s, within: 4m, that: {evicted: dead}}
never:
  - {until: 50s, that: {removals: "> 0"}}
