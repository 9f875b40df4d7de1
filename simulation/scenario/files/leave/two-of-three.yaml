# Two of three voters want to leave at the same time. They leave one after the other.
runs: [sim]
lasts: 5m
let: {one: other, two: other}
faults:
  - {name: leave, at: 10s, fault: node-leaves, on: [one, two]}
expect:
  - {after: leave, within: 1m, that: [{voters: 1}, {last_rule: leave}]}
never:
  - {from: 2m, that: {not: writable}}
