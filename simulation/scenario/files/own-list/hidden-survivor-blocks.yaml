# Two of three nodes return with empty disks, and DNS hides the stopped one that has the data.
runs: [sim]
list: one-name
lasts: 20m
kills: [part-of-the-list-founds]
faults:
  - {at: 5s, fault: host-vanishes, on: node-0}
  - {at: 10s, fault: disk-lost, on: [node-1, node-2], for: 1s}
expect:
  - {from: 19m, within: 10s, that: {says: {on: [node-1, node-2], text: "NODES leads to 2"}}}
never:
  - that: {clusters: "> 1"}
