# Each node has a fifth of a core from its first start on. The cluster is founded, and keeps its
# primary through five minutes of pgbench. When that host then vanishes, it is still replaced.
runs: [real]
processor: 20%
database: 15MB
lasts: 480s
let: {old: primary}
faults:
  - {at: 0s, fault: pgbench, on: all}
  - {name: hit, at: 300s, fault: host-vanishes, on: old}
expect:
  - {after: hit, within: 60s, that: [{works: primary}, {not: {primary: old}}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
  - {until: 300s, that: {not: {primary: old}}}
