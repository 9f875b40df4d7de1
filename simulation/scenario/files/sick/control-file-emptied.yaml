# A standby's pg_control is empty after a crash. It clones the database again.
runs: [real]
lasts: 190s
let: {boss: primary, ill: other}
faults:
  - {name: hit, at: 1s, fault: file-emptied, with: "/var/lib/postgresql/data/global/pg_control", on: ill, for: 1s}
expect:
  - {after: hit, from: 5s, within: 180s, that: [{works: all}, {works: primary}, {health: healthy}, {voter: all}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
