# Two of three nodes return with empty disks while the third, with the only copy, is silent for an
# hour. They must not create a second cluster next to it.
runs: [sim]
lasts: 1h20m
kills: [founds-with-a-silent-listed-node]
faults:
  - {at: 10s, fault: processes-stopped, on: node-0, for: 1h}
  - {at: 10s, fault: disk-lost, on: [node-1, node-2], for: 1s}
  # Without this order, the age of the app alone would keep them waiting.
  - {at: 6m, fault: new-database, on: node-1}
expect:
  - {from: 30m, within: 1m, that: {not: {runs_postgres: node-1}}}
  - {from: 1h5m, within: 10m, that: {keeps_its_data: node-0}}
never:
  - that: {clusters: "> 1"}
