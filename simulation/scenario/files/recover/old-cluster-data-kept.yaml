# A node returns to a cluster that an operator has started anew without it. It keeps its data and
# stays stopped. The original updater deleted the data here.
runs: [sim]
lasts: 50m
tolerates: [one-database, recorded-change]
faults:
  - {at: 10s, fault: host-vanishes, on: node-0, for: 30m}
  - {at: 10s, fault: row-removed, on: node-0, for: 30m}
  - {at: 10s, fault: disk-lost, on: [node-1, node-2], for: 1s}
  - {at: 20m, fault: new-database, on: node-1}
  - {at: 26m, fault: postgres-leads, on: node-1}  # of two clusters without a primary, either may go on
expect:
  - {from: 11s, within: 25m, that: {clusters: 2}}
  - {from: 35m, within: 5m, that: {says: {on: node-0, text: "stays down here"}}}
  - {from: 49m, within: 30s, that: [{keeps_its_data: node-0}, {not: {runs_postgres: node-0}}]}
never:
  - that: {not: {keeps_its_data: node-0}}
