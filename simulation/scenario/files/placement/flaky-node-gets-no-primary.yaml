# The node of the clients fails every six minutes. It gets the primary only after ten minutes without a failure.
runs: [sim]
replication: true
seeds: 3
lasts: 28m
let: {old: primary, busy: other}
faults:
  - {at: 0s, fault: hosts-far-apart}
  - {at: 1s, fault: clients-work, on: busy}
  - {at: 2m, every: 6m, times: 3, fault: postgres-cut-off, on: busy, for: 45s}
expect:
  - {from: 24m, within: 3m, that: {primary: busy}}
never:
  - {until: 24m, that: {primary: busy}}
kills: [moves-to-a-flaky-node]
