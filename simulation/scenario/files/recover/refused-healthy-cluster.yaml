# An operator runs `fluxpgctl recover` on a healthy cluster, and on one with a dead voter of three.
# Both are refused.
runs: [sim]
lasts: 8m
faults:
  - {at: 10s, fault: recover, on: node-0, to: [node-1, node-2]}
  - {at: 1m, fault: host-vanishes, on: node-2}
  - {at: 2m, fault: recover, on: node-0, to: [node-1, node-2]}
expect:
  - {from: 10s, within: 5s, that: {says: {on: node-0, text: "Refused: "}}}
never:
  - that: {clusters: "> 1"}
