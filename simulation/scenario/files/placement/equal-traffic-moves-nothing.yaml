# The hosts are 60 ms apart, and all copies of the application work alike. The primary stays.
runs: [sim]
replication: true
seeds: 1
lasts: 120m
let: {old: primary, a: other, b: other}
faults:
  - {at: 0s, fault: hosts-far-apart}
  - {at: 1s, fault: clients-work, on: [old, a, b]}
never:
  - that: {primary: a}
  - that: {primary: b}
