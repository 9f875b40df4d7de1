# A node gives up its data for a recovered cluster, which is lost before the node has joined. The
# nodes bootstrap again when the lost copy is long gone, and PostgreSQL runs on all of them.
runs: [sim]
lasts: 45m
faults:
  - {at: 5s, fault: row-removed, on: node-2, for: 9m}
  - {at: 10s, fault: host-vanishes, on: node-0}
  - {at: 10s, fault: processes-stopped, on: node-2, for: 4m}
  - {at: 2m, fault: recover, on: node-1, to: [node-0, node-2]}
  - {at: 7m, fault: etcd-volume-lost, on: node-1, for: 30s}
  - {at: 7m, fault: daemon-killed, on: node-2, for: 20s}
  - {at: 7m10s, fault: disk-lost, on: node-0, for: 5s}
expect:
  - {from: 8m, within: 35m, that: [{voters: 3}, {runs_postgres: all}]}
