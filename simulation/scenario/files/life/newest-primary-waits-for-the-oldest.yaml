# The app shrinks to one instance while its oldest node cannot stream. The newest node, which Flux
# removes first, is the primary. It must not become one of two voters.
runs: [sim]
replication: true
lasts: 8m
faults:
  - {at: 1s, fault: switchover-asked, on: node-2}
  - {at: 15s, fault: postgres-cut-off, on: node-0, for: 200s}
  - {at: 21s, fault: instances-set, with: 1}
  - {at: 190s, fault: app-removed, on: node-2}
expect:
  - {from: 6m, within: 1m, that: [writable, {works: primary}]}
