# The primary's postmaster is frozen for good: old sessions commit, new ones hang. Another node
# takes over, and the old primary follows it.
runs: [real]
lasts: 160s
let: {old: primary}
faults:
  - {name: sick, at: 1s, fault: postgres-hangs, with: postmaster, on: old}
expect:
  - {after: sick, within: 35s, that: [{works: primary}, {not: {primary: old}}]}
  - {after: sick, within: 150s, that: [{works: all}, {works: primary}, {health: healthy}, {not: {primary: old}}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
