# For a minute, an empty instance runs behind the primary's address. It waits, and nothing changes.
runs: [sim, real]
hosts: flux
spares: 1
kills: [twin-starts-patroni]
lasts: 100s
let: {first: primary}
faults:
  - {at: 1s, fault: twin-starts, on: node-3, to: first, for: 60s}
expect:
  - {within: 50s, that: {says: {text: "has the address and the name of", on: node-3}}}
  - {from: 70s, within: 30s, that: [{primary: first}, {health: healthy}]}
never:
  - that: {runs_postgres: node-3}
  - that: {members: "> 3"}
  - that: {removals: "> 0"}
