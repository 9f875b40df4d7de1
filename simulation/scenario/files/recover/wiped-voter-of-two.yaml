# The only voter of two nodes returns with empty disks. The learner has confirmed every commit.
runs: [sim]
replication: true
nodes: 2
lasts: 6m
let: {voter: leader}
faults:
  - {at: 5s, fault: disk-lost, on: voter, for: 10s}
expect:
  - {from: 60s, within: 90s, that: [{clusters: 2}, writable]}
  - {from: 150s, within: 3m, that: [{member: voter}, {health: healthy}]}
never:
  - that: {clusters: "> 2"}
