# The primary loses its row and its gossip for minutes. The listed voters' etcds still answer it, so
# no other cluster has taken the place of this one. It goes on, and stays a member.
runs: [sim]
kills: [unlisted-node-ignores-etcd]
lasts: 7m
let: {boss: primary}
faults:
  - {at: 5s, fault: gossip-cut-off, on: boss, for: 6m}
  - {at: 5s, fault: row-removed, on: boss, for: 6m}
never:
  - that: {removals: "> 0"}
  - that: {not: {works: boss}}
  - that: {clusters: "> 1"}
