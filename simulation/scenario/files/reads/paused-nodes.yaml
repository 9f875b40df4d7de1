# A standby is paused for longer than its lease, and later the primary until it is replaced. When
# they wake up, no standby answers with an old value.
runs: [real]
variables: [LOCAL_READS=on]
lasts: 100s
let: {old: primary, sleeper: other}
faults:
  - {at: 10s, fault: processes-stopped, on: sleeper, for: 5s}
  - {name: pause, at: 35s, fault: processes-stopped, on: old, for: 25s}
expect:
  - {after: pause, within: 45s, that: [{works: primary}, {not: {primary: old}}]}
  - {from: 61s, within: 39s, that: [{works: all}, {voters: 3}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
