# A standby starts neither with its data nor with a new copy. It asks for an operator.
runs: [sim]
replication: true
lasts: 5m
let: {a: other}
faults:
  - {at: 1s, fault: never-starts, on: a}
expect:
  - {from: 3m, within: 1m, that: {says: {on: a, text: "[remedy-failed]"}}}
kills: [repeats-a-repair]
