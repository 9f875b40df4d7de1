# Five Flux hosts, 60 ms round trip, 2GB under `pgbench`, host vanishes
runs: [real]
nodes: 5
hosts: flux
round_trip: 60ms
database: 2GB
settled: 20s  # the five hosts share one disk, which is busy after the load
lasts: 150s
let: {old: primary}
faults:
  - {at: 0s, fault: pgbench, on: all}
  - {name: hit, at: 6s, fault: host-vanishes, on: old}
expect:
  - {after: hit, within: 100s, that: [{works: primary}, {not: {primary: old}}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
