# The owner redeploys the app, or pushes the same tag again. All hosts replace their containers. The
# same cluster continues with all rows.
runs: [real]
hosts: flux
round_trip: 60ms
lasts: 150s
faults:
  - {name: event, at: 1s, fault: app-redeployed, on: all}
expect:
  - {after: event, within: 140s, that: [{works: all}, {works: primary}, {health: healthy}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
