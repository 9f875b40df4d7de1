# An Enterprise app is renewed, so all hosts restart it at once. The same cluster continues with all
# rows.
runs: [real]
hosts: flux
round_trip: 60ms
lasts: 150s
faults:
  - {name: event, at: 1s, fault: app-renewed, on: all}
expect:
  - {after: event, within: 140s, that: [{works: all}, {works: primary}, {health: healthy}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
