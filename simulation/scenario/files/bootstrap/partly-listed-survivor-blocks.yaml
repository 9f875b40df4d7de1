# Two nodes return with empty disks while the only copy is silent. One backend does not list that
# node. The empty nodes must not create a second cluster.
runs: [sim]
lasts: 30m
seeds: 12
kills: [founds-at-a-first-glance]
faults:
  - {at: 10s, fault: daemon-killed, on: node-0, for: 10m}
  - {at: 10s, fault: row-removed, on: node-0, backend: 0, for: 15m}
  - {at: 20s, fault: disk-lost, on: [node-1, node-2], for: 1s}
  # Without these orders, the age of the app alone would keep them waiting.
  - {at: 25s, fault: new-database, on: node-1}
  - {at: 40s, fault: new-database, on: node-1}
  - {at: 1m, fault: new-database, on: node-1}
  - {at: 3m, fault: new-database, on: node-1}
expect:
  - {from: 11m, within: 10m, that: {keeps_its_data: node-0}}
never:
  - that: {clusters: "> 1"}
