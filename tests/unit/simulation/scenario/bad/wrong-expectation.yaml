# Wrong on purpose: a dead, listed voter of three is not removed.
runs: [sim]
lasts: 2m
faults:
  - {at: 20s, fault: host-vanishes, on: node-1}
expect:
  - {from: 1s, within: 10s, that: {voters: 3}}
  - {from: 10s, within: 50s, that: {voters: 2}}
never:
  - that: {not: {works: node-1}}
