# All nodes get new addresses, so no name says where its node is. Every node's ports lead to the primary.
runs: [real]
lasts: 2m
faults:
  - {at: 1s, fault: address-changes, on: all, for: 10s}
expect:
  - {from: 15s, within: 100s, that: [{works: all}, {works: primary}, {health: healthy}]}
never:
  - that: {removals: "> 0"}
