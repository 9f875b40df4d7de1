# A standby stands still, and has no other symptom. It restarts in vain, and then clones the primary.
runs: [sim]
replication: true
lasts: 6m
let: {old: primary, a: other}
faults:
  - {at: 2s, fault: stuck-until-clone, on: a}
expect:
  - {from: 30s, within: 20s, that: {says: {on: a, text: "[standby-stuck]"}}}
  - {from: 5m, within: 30s, that: [{primary: old}, {health: healthy}]}
