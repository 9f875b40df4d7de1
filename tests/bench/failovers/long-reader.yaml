# Primary killed while long readers block the standbys
runs: [real]
settled: 2s
lasts: 150s
let: {old: primary, a: other, b: other}
faults:
  - {at: 0s, fault: query, on: old, with: CREATE TABLE IF NOT EXISTS t AS SELECT 1 AS n}
  - {at: 0s, fault: query, on: [a, b], with: SELECT pg_sleep(80) FROM t}
  - {name: lock, at: 0s, fault: query, on: old, with: ALTER TABLE t ADD x int; ALTER TABLE t DROP x}
  - {name: hit, after: lock, at: 500ms, fault: container-killed, on: old}
expect:
  - {after: hit, within: 100s, that: [{works: primary}, {not: {primary: old}}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
