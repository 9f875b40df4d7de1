# Three new nodes have heard the cluster before it stops and DNS hides it. They wait for it.
runs: [sim]
list: one-name
spares: 3
lasts: 20m
kills: [founds-over-a-hidden-member]
faults:
  - {at: 5s, fault: host-vanishes, on: [node-0, node-1]}
  - {at: 10s, fault: node-starts, on: [node-3, node-4, node-5]}
  - {at: 30s, fault: host-vanishes, on: node-2}
expect:
  - {from: 19m, within: 10s, that: {says: {on: node-3, text: "knows a cluster"}}}
never:
  - that: {clusters: "> 1"}
