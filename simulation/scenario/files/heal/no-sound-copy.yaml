# Every copy has damaged pages. The primary stays, and no copy is given up.
runs: [sim]
replication: true
lasts: 2m
let: {old: primary, a: other, b: other}
faults:
  - {at: 1s, fault: pages-damaged, on: [old, a, b]}
expect:
  - {from: 90s, within: 10s, that: [{primary: old}, {says: {on: a, text: "[no-sound-copy]"}}]}
never:
  - that: {primary: a}
  - that: {primary: b}
kills: [clones-unverified, hands-over-to-damage]
