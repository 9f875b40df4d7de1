# Wrong on purpose: this fault does not exist.
runs: [sim]
lasts: 2m
faults:
  - {at: 20s, fault: host-explodes, on: node-1}
never:
  - that: {voters: 2}
