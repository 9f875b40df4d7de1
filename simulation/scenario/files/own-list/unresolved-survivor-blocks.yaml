# Two of three nodes return with empty disks, and the name of the third does not resolve.
runs: [sim]
list: names
lasts: 20m
kills: [part-of-the-list-founds]
faults:
  - {at: 5s, fault: host-vanishes, on: node-0}
  - {at: 10s, fault: disk-lost, on: [node-1, node-2], for: 1s}
expect:
  - {from: 19m, within: 10s, that: {says: {on: [node-1, node-2], text: "node-0 to resolve"}}}
never:
  - that: {clusters: "> 1"}
