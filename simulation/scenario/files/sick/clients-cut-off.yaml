# Only the clients are cut off. The cluster is right to say HEALTHY, and keeps its primary.
runs: [real]
lasts: 60s
let: {boss: primary}
faults:
  - {name: cut, at: 1s, fault: clients-cut-off, for: 18s}
expect:
  - {after: cut, from: 12s, within: 6s, that: {health: healthy}}
  - {after: cut, from: 18s, within: 30s, that: {primary: boss}}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
