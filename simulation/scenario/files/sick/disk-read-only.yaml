# The primary's disk turns read-only. Another node accepts writes, and the old primary follows it
# once its disk works again.
runs: [real]
hosts: flux
disk: 2GB
lasts: 160s
let: {old: primary}
faults:
  - {name: sick, at: 1s, fault: disk-read-only, on: old, for: 35s}
expect:
  - {after: sick, within: 35s, that: [{works: primary}, {not: {primary: old}}]}
  - {after: sick, from: 36s, within: 120s, that: [{works: all}, {works: primary}, {health: healthy}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
