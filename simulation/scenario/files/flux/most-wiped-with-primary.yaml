# A change wipes the hosts of the primary and a standby. The last node cannot prove that it has
# every commit, so it asks for a person.
runs: [real]
hosts: flux
quick: true
lasts: 3m
let: {old: primary, a: other, last: other}
faults:
  - {at: 0s, fault: clients-cut-off, for: 20s}
  - {name: wiped, at: 3s, fault: disk-lost, on: [old, a], for: 1s}
expect:
  - {after: wiped, from: 50s, within: 2m, that: {says: {on: last, text: does not recover the cluster by itself}}}
never:
  - that: {clusters: "> 1"}
