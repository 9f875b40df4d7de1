# The only node that Flux keeps has a closed port. It still gets the only vote, and the primary role.
runs: [sim]
replication: true
kills: [last-instance-steps-down]
lasts: 10m
faults:
  - {at: 1s, fault: postgres-port-closed, on: node-0}
  - {at: 21s, fault: instances-set, with: 1}
  - {at: 6m, fault: app-removed, on: node-2}
  - {at: 8m, fault: app-removed, on: node-1}
expect:
  - {from: 9m, within: 50s, that: [writable, {works: primary}]}
