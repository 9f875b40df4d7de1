# A voter's router stops for good while another voter is surplus. No seat stays empty.
runs: [sim]
replication: true
spares: 1
lasts: 20m
faults:
  - {at: 1s, fault: app-installed, on: node-3}
  - {at: 1m, fault: router-stops, on: node-0}
  - {at: 6m, fault: app-removed, on: node-3}
expect:
  - {from: 15m, within: 4m, that: [{voters: 3}, {works: primary}]}
