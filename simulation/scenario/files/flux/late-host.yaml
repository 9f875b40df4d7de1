# A majority of the hosts applies a change at once, and the last one later.
runs: [real]
hosts: flux
round_trip: 60ms
lasts: 5m
let: {old: primary, early: other, late: other}
faults:
  - {name: most, at: 1s, fault: app-updated, on: [old, early]}
  - {name: last, after: most, when: [{works: all}, {works: primary}, {health: healthy}], fault: app-updated, on: late}
expect:
  - {after: last, within: 140s, that: [{works: all}, {works: primary}, {health: healthy}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
