# A standby's disk hangs. The primary stays, and commits with the other standby.
runs: [real]
hosts: flux
disk: 2GB
lasts: 130s
let: {boss: primary, ill: other}
faults:
  - {name: sick, at: 1s, fault: disk-hangs, on: ill, for: 30s}
expect:
  - {after: sick, from: 22s, within: 7s, that: {primary: boss}}
  - {after: sick, from: 31s, within: 90s, that: [{works: all}, {works: primary}, {health: healthy}, {primary: boss}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
