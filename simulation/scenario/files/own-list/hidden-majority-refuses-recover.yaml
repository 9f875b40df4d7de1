# A node is cut off, and its DNS drops the others. They go on, so `recover` must refuse.
runs: [sim]
list: one-name
lasts: 10m
kills: [recovers-over-hidden-voters]
faults:
  - {at: 5s, fault: host-cut-off, on: node-0, for: 6m}
  - {at: 5s, fault: dns-shows-only-itself, on: node-0, for: 6m}
  - {at: 4m, fault: recover, on: node-0}
expect:
  - {from: 7m, within: 2m, that: [{voters: 3}, {works: all}]}
never:
  - that: {clusters: "> 1"}
