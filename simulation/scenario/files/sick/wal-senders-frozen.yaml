# The primary's WAL senders are frozen for good, so no standby confirms a commit. Writes return.
runs: [real]
lasts: 160s
faults:
  - {name: sick, at: 1s, fault: postgres-hangs, with: walsender, on: primary}
expect:
  - {after: sick, from: 4s, within: 35s, that: {works: primary}}
  - {after: sick, from: 11s, within: 140s, that: [{works: all}, {works: primary}, {health: healthy}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
