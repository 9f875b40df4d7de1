# Only one copy of the application works, but all nodes are on one bridge. The primary stays.
runs: [sim]
replication: true
seeds: 1
lasts: 120m
let: {old: primary, a: other, b: other}
faults:
  - {at: 0s, fault: hosts-on-one-bridge}
  - {at: 1s, fault: clients-work, on: a}
never:
  - that: {primary: a}
  - that: {primary: b}
