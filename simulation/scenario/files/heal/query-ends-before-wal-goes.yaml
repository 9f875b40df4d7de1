# The backup repository is away, and a query fills the disk. The query ends, and the waiting WAL stays.
runs: [sim]
replication: true
lasts: 2m
let: {old: primary, a: other, b: other}
faults:
  - {at: 1s, fault: archive-stops, on: old, for: 90s}
  - {at: 20s, fault: query-fills-disk, on: old}
expect:
  - {from: 90s, within: 10s, that: {primary: old}}
