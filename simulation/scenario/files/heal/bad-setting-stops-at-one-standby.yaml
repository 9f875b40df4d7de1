# PostgreSQL does not start with a new setting. One standby finds that out, and no other node follows.
runs: [sim]
replication: true
lasts: 3m
let: {old: primary}
faults:
  - {at: 1s, fault: setting-is-bad, on: old}
expect:
  - {from: 2m, within: 30s, that: [{says: {on: old, text: "other settings than those"}}, {says: {on: old, text: "[settings-refused]"}}]}
kills: [spreads-a-bad-setting]
