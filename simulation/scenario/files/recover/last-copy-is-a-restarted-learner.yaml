# The remover promotes node-2, whose host then vanishes before its etcd has applied that. Both other
# voters lose their disks. After its return, node-2's etcd has no leader and answers nothing. The node
# takes itself for a learner, but remembers that its copy is complete. Found with seed 735700245319.
runs: [sim]
lasts: 30m
seeds: 8
faults:
  - {at: 10s, fault: disk-lost, on: node-2, for: 20s}
  - {name: late, at: 31s, fault: etcd-applies-late, on: node-2, for: 10m}
  # Meanwhile node-2 catches up, and its daemon notes that.
  - {after: late, when: {member: node-2}, fault: daemon-hangs, on: [node-0, node-1], for: 40s}
  - {name: promoted, when: promote_called, delay: 15ms, fault: host-vanishes, on: node-2, for: 2m}
  - {after: promoted, at: 5s, fault: disk-lost, on: [node-0, node-1], for: 20s}
  - {after: promoted, at: 5m, fault: recover, on: node-2, to: [node-0, node-1]}
expect:
  - {after: promoted, from: 3m, within: 1m, that: {says: {on: node-2, text: "the majority is lost"}}}
  - {after: promoted, from: 5m, within: 1m, that: [writable, {voter: node-2}]}
  - {after: promoted, from: 5m, within: 20m, that: [{voters: 3}, {works: all}, {health: healthy}]}
never:
  - that: {clusters: "> 2"}
