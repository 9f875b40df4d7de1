# All files of a standby's fluxpgd are empty after a crash. The node joins as a new member.
runs: [real]
quick: true
lasts: 190s
let: {boss: primary, ill: other}
faults:
  - {name: hit, at: 1s, fault: file-emptied, with: "/var/lib/etcd/fluxpg/*", on: ill, for: 1s}
expect:
  - {after: hit, from: 5s, within: 180s, that: [{works: all}, {works: primary}, {health: healthy}, {voter: all}]}
never:
  - that: {removals: "> 1"}
  - that: {clusters: "> 1"}
