# Somebody deletes the leader key, again and again. Each time a primary has it within seconds.
runs: [sim, real]
lasts: 70s
faults:
  - {at: 1s, fault: leader-key-deleted, every: 3s, times: 8}
expect:
  - {from: 35s, within: 30s, that: [{works: primary}, {health: healthy}]}
never:
  - that: {removals: "> 0"}
