# The disks of the primary and of one standby are full. The standby with room takes over, and writes return with the room.
runs: [sim]
replication: true
lasts: 2m
let: {old: primary, a: other, b: other}
faults:
  - {at: 1s, fault: volume-full, on: [old, a], for: 100s}
expect:
  - {from: 5s, within: 20s, that: {says: {on: a, text: "[writes-refused]"}}}
  - {from: 100s, within: 15s, that: {primary: b}}
