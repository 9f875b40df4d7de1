# A variable or the image changes. All hosts replace their containers, and restart them right away.
# The same cluster continues with all rows.
runs: [real]
hosts: flux
round_trip: 60ms
lasts: 150s
faults:
  - {name: event, at: 1s, fault: app-updated, on: all}
expect:
  - {after: event, within: 140s, that: [{works: all}, {works: primary}, {health: healthy}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
