# A change wipes the hosts of the primary and a standby. The last node cannot prove that it has
# every commit, so it waits first, and then says from when commits may be missing.
runs: [real]
hosts: flux
quick: true
lasts: 5m
let: {old: primary, a: other, last: other}
faults:
  - {at: 0s, fault: clients-cut-off, for: 20s}
  - {name: wiped, at: 3s, fault: disk-lost, on: [old, a], for: 1s}
expect:
  - {after: wiped, from: 20s, within: 70s, that: {says: {on: last, text: in which a lost node may return}}}
  - {after: wiped, from: 30s, within: 4m, that: [{clusters: 2}, {primary: last}, {voter: all}, {keeps_its_database: all}, {says: may be missing}]}
never:
  - that: {clusters: "> 2"}
  - {until: 70s, that: {clusters: 2}}
