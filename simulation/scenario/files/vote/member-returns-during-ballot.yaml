# A stopped voter continues as soon as the others vote about it. It answers them, so it is not
# evicted.
runs: [sim]
lasts: 15m
seeds: 8
let: {sleeper: other}
faults:
  - {at: 1s, fault: processes-stopped, on: sleeper, for: 20s}
  - {at: 1s, fault: row-removed, on: sleeper, for: 10m}
never:
  - that: {removals: "> 0"}
expect:
  - {from: 11m, within: 3m, that: [{works: all}, {health: healthy}]}
