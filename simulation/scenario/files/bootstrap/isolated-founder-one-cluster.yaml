# A node is cut off and unlisted while the first plan collects promises. The others must not create
# a second cluster. With four nodes, one of them is no founder.
runs: [sim]
nodes: 4
founded: false
lasts: 12m
faults:
  - {at: 1s, fault: node-starts, on: all}
  - {name: cut, when: founding_promised, fault: host-cut-off, on: node-0, for: 4m}
  - {after: cut, fault: row-removed, on: node-0, for: 4m}
never:
  - that: {clusters: "> 1"}
expect:
  - {from: 5m, within: 7m, that: [{voters: 3}, writable]}
