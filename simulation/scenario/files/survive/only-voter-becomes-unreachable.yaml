# Two instances. The voter's router stops, so it hands the vote and the primary role to the learner.
runs: [sim, real]
nodes: 2
lasts: 7m
let: {first: leader, second: learner}
faults:
  - {name: closed, at: 1s, fault: router-stops, on: first}
expect:
  - {after: closed, from: 30s, within: 6m, that: [{voter: second}, {voters: 1}, {primary: second}, {confirms: first}]}
never:
  - that: {clusters: "> 1"}
