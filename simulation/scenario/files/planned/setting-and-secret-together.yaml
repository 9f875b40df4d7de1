# One update changes a setting and the secret, and an operator asks for a switchover. One node goes down at a time.
runs: [sim]
replication: true
lasts: 4m
let: {a: other}
faults:
  - {at: 5s, fault: setting-changes, on: a}
  - {at: 5s, fault: secret-changes, on: a}
  - {at: 20s, fault: switchover-ordered, on: a}
expect:
  - {from: 3m, within: 30s, that: [{works: primary}, {voters: 3}]}
never:
  - that: {removals: "> 0"}
