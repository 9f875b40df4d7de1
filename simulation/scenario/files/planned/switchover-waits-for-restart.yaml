# An operator asks one node for a switchover while another node restarts a standby. The primary stays until that standby is back.
runs: [sim]
replication: true
lasts: 2m
let: {old: primary, a: other, b: other}
faults:
  - {at: 1s, fault: restart-is-slow, on: [a, b], for: 15s}
  - {at: 5s, fault: restart-ordered, on: old}
  - {at: 9s, fault: switchover-ordered, on: a}
expect:
  - {from: 90s, within: 20s, that: [{works: primary}, {voters: 3}]}
kills: [takes-no-turn]
