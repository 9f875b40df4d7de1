# The standbys stall three times, and each time they prove to be alive. So they are patient when the
# primary stalls for longer. When its host vanishes a moment later, it is still replaced.
runs: [sim]
replication: true
lasts: 90s
let: {old: primary, a: other, b: other}
faults:
  - {at: 35s, fault: processes-stopped, on: a, for: 1700ms, every: 4s, times: 3}
  - {at: 37s, fault: processes-stopped, on: b, for: 1700ms, every: 4s, times: 3}
  - {at: 55s, fault: processes-stopped, on: old, for: 3500ms}
  - {name: gone, at: 65s, fault: host-vanishes, on: old}
expect:
  - {from: 63s, within: 1s, that: {primary: old}}
  - {after: gone, within: 10s, that: [{works: primary}, {not: {primary: old}}]}
never:
  - that: {removals: "> 0"}
kills: [never-more-patient]
