# A node reboots, and no backend lists it for 18 s. That is shorter than the absence window, so it
# is not evicted.
runs: [sim]
lasts: 6m
seeds: 6
kills: [one-answer-unlists]
let: {rebooting: other}
faults:
  - {at: 10s, fault: host-vanishes, on: rebooting, for: 55s}
  - {at: 25s, fault: row-removed, on: rebooting, for: 18s}
expect:
  - {from: 2m, within: 2m, that: [{works: all}, {voters: 3}]}
never:
  - that: {removals: "> 0"}
