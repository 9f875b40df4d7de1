# The hosts are 60 ms apart, and only one copy of the application works. After ten minutes the primary moves there.
runs: [sim]
replication: true
seeds: 3
lasts: 13m
let: {old: primary, busy: other}
faults:
  - {at: 0s, fault: hosts-far-apart}
  - {at: 1s, fault: clients-work, on: busy}
expect:
  - {from: 10m, within: 90s, that: {says: {on: old, text: "where an average statement waits"}}}
  - {from: 10m, within: 90s, that: {primary: busy}}
never:
  - {until: 10m, that: {primary: busy}}
kills: [moves-at-once]
