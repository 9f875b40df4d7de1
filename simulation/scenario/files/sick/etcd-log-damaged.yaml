# The log of a standby's etcd is damaged. The node joins again.
runs: [real]
quick: true
lasts: 190s
let: {boss: primary, ill: other}
faults:
  - {name: hit, at: 1s, fault: file-damaged, with: "/var/lib/etcd/*/member/wal/*.wal", on: ill, for: 1s}
expect:
  - {after: hit, from: 5s, within: 180s, that: [{works: all}, {works: primary}, {health: healthy}, {voter: all}]}
never:
  - that: {removals: "> 1"}
  - that: {clusters: "> 1"}
