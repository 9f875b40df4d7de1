# Flux stops a standby for good, and soon kills the primary. Each is cleaned up within a minute,
# and its replacement gets the vote.
runs: [sim, real]
spares: 2
kills: [waits-for-deleted-node]
lasts: 4m
let: {second: primary, first: other}
faults:
  - {name: stopped, at: 1s, fault: app-removed, on: first}
  - {after: stopped, fault: app-installed, on: node-3}
  - {name: killed, after: stopped, when: [{voter: node-3}, {confirms: node-3}], delay: 10s, fault: app-killed, on: second}
  - {after: killed, fault: app-installed, on: node-4}
expect:
  - {after: stopped, within: 62s, that: [{evicted: first}, {forgotten: first}]}
  - {after: killed, within: 60s, that: [{evicted: second}, {forgotten: second}]}
  - {after: killed, within: 100s, that: [{voter: node-4}, {voters: 3}, {works: primary}, {health: healthy}]}
never:
  - that: {removals: "> 2"}
