# Two nodes restart while DNS is down, and the third is away. It does not count as unlisted.
runs: [sim]
list: names
lasts: 12m
kills: [failed-lookup-unlists]
faults:
  - {at: 1s, fault: dns-down, on: all, for: 1h}
  - {at: 5s, fault: container-killed, on: [node-0, node-1], for: 2s}
  - {at: 60s, fault: host-vanishes, on: node-2, for: 8m}
expect:
  - {from: 10m, within: 1m, that: [{voters: 3}, {works: all}]}
never:
  - that: {removals: "> 0"}
