# An operator asks for a switchover to any of four standbys. The one beside the clients takes over.
runs: [sim]
replication: true
nodes: 5
seeds: 5
lasts: 3m
let: {old: primary, a: other, b: other, busy: other}
faults:
  - {at: 0s, fault: hosts-far-apart}
  - {at: 1s, fault: clients-work, on: busy}
  - {at: 2m, fault: switchover-ordered, on: a}
expect:
  - {from: 2m, within: 30s, that: {primary: busy}}
