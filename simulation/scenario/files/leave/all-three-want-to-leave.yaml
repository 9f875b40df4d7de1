# All three voters want to leave. The second one signs together with the last, whose leave is refused.
runs: [sim]
replication: true
lasts: 6m
let: {two: primary, one: other, last: other}
faults:
  - {at: 10s, fault: node-leaves, on: one}
  - {at: 1m, fault: node-leaves, on: two}
  - {at: 3m, fault: node-leaves, on: last}
expect:
  - {within: 2m, that: [{voters: 1}, {last_rule: leave}, {not: {runs_postgres: two}}]}
  - {from: 5m, within: 1m, that: [{voter: last}, {primary: last}]}
never:
  - {from: 2m, that: {not: writable}}
