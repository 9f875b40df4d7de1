# One of two standbys is lost. A rolling restart leaves the other one alone.
runs: [sim]
replication: true
lasts: 2m
let: {a: other, b: other}
faults:
  - {at: 1s, fault: host-vanishes, on: b}
  - {name: restart, at: 40s, fault: restart-ordered, on: a}
expect:
  - {after: restart, within: 5s, that: {says: {on: a, text: "another standby, because commits need"}}}
kills: [stops-the-last-standby]
