# The primary should move to its clients, but a transaction is open. It moves once the traffic has been counted without that.
runs: [sim]
replication: true
seeds: 3
lasts: 17m
let: {old: primary, busy: other}
faults:
  - {at: 0s, fault: hosts-far-apart}
  - {at: 1s, fault: clients-work, on: busy}
  - {at: 9m, fault: long-transaction, for: 4m}
expect:
  - {from: 12m, within: 10s, that: {says: {on: old, text: "waits for: a moment without a long transaction"}}}
  - {from: 15m, within: 30s, that: {primary: busy}}
never:
  - {until: 15m, that: {primary: busy}}
kills: [moves-despite-sessions]
